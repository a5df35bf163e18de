# Failures of tiny protocols, and how engine/lab/explain/cause.py explains them. They're in the order of its rules.
#
# rule, kind      the rule that applies, and the kind of cause that it gives to hints
# nodes           how many there are, if it's more than one
# node, client    methods that replace those of PROTOCOL in test_cause.py
# exercise        a goal other than linearizability, or invariants
# schedule        what happens. "Put to n1" delivers the newest request with that word in it, and then its reply
# text, notes     the sentences, and the note next to each line of code
# blames          the node that the chart highlights

A handler raises an exception:
  rule: mistake
  node: |
    def on_get(self, key):
        return self.disk[key]
  schedule: [B read x, Get to n1]
  text:
    - In step 1, n1’s code stopped in line 33.
  notes:
    return self.disk[key]: 'Step 1: n1 stopped here.'

A write needs a node that is down:
  rule: stuck
  nodes: 2
  schedule: [crash n2, A write x apple, Put to n1, settle]
  text:
    - In step 2, Ada sent Put in line 25. It waits for 2 of the nodes, and only hears from 1.
    - n2 has been down since step 1.
  notes:
    await self.quorum(Put(key, value), self.majority): 'Step 2: Ada waits here. Replies: 1 of 2.'

The only request is lost:
  rule: stuck
  schedule: [A write x apple, lose Put to n1, settle]
  text:
    - In step 1, Ada sent Put in line 25, and never gets a reply.
    - In step 2, the Put to n1 was lost.
  notes:
    await self.quorum(Put(key, value), self.majority): 'Step 1: Ada waits here. Replies: 0 of 1.'

A coordinator restarts while it waits:
  rule: stuck
  nodes: 2
  node: |
    async def on_forward(self, key, value):
        await self.ask("n2", Put(key, value))
  client: |
    async def write(self, key, value):
        await self.ask("n1", Forward(key, value))
  schedule: [A write x apple, Forward to n1, restart n1, settle]
  text:
    - In step 1, Ada sent Forward in line 37, and never gets a reply.
    - n1 restarted in step 2, before it had answered the Forward.
  notes:
    await self.ask("n1", Forward(key, value)): 'Step 1: Ada waits here. Replies: 0 of 1.'

A coordinator is stuck, and only the first fault is named:
  rule: stuck
  nodes: 2
  node: |
    async def on_forward(self, key, value):
        await self.quorum(Put(key, value), 2)
  client: |
    async def write(self, key, value):
        await self.ask("n1", Forward(key, value))
  schedule: [crash n2, restart n1, A write x apple, Forward to n1, settle]
  text:
    - In step 4, n1 sent Put in line 33. It waits for 2 of the nodes, and only hears from 1.
    - n2 has been down since step 1.
  notes:
    await self.quorum(Put(key, value), 2): 'Step 4: n1 waits here. Replies: 1 of 2.'

A loop over replies never breaks:
  rule: stuck
  client: |
    async def write(self, key, value):
        async for node, reply in self.broadcast(Put(key, value)):
            pass
  schedule: [A write x apple, Put to n1, settle]
  text:
    - In step 1, Ada sent Put in line 35. The loop has had every reply that can come, and is still waiting.
  notes:
    'async for node, reply in self.broadcast(Put(key, value)):': 'Step 1: Ada waits here for more replies.'

A read polls forever:
  rule: endless
  client: |
    async def read(self, key):
        while True:
            await self.ask("n1", Get(key))
  schedule: [B read x, settle]
  text:
    - Ben keeps sending, as with the Get of line 36 in step 9.
  notes:
    await self.ask("n1", Get(key)): 'Step 9: Ben sends Get from here.'

A coordinator polls forever, and the node that is down has no part in that:
  rule: endless
  nodes: 2
  node: |
    async def on_forward(self, key, value):
        while True:
            await self.ask("n1", Get(key))
  client: |
    async def write(self, key, value):
        await self.ask("n1", Forward(key, value))
  schedule: [crash n2, A write x apple, Forward to n1, settle]
  text:
    - In step 2, Ada sent Forward in line 38.
  notes:
    await self.ask("n1", Forward(key, value)): 'Step 2: Ada sends Forward from here.'

A node refuses the first write:
  rule: giving_up
  node: |
    def on_put(self, key, value):
        if key not in self.disk:
            return False
  client: |
    async def write(self, key, value):
        return await self.ask("n1", Put(key, value))
  schedule: [A write x apple, Put to n1]
  text:
    - In step 1, line 33 was true for `Put(key='x', value='apple')`, and n1 answered False.
    - In step 1, Ada’s operation ended in line 38.
  notes:
    'if key not in self.disk:': 'Step 1: true on n1, which answered False.'
    return await self.ask("n1", Put(key, value)): 'Step 1: Ada’s operation ended here.'

A write gives up although its node agrees:
  rule: giving_up
  node: |
    def on_put(self, key, value):
        if key not in self.disk:
            return True
  client: |
    async def write(self, key, value):
        return not await self.ask("n1", Put(key, value))
  schedule: [A write x apple, Put to n1]
  text:
    - In step 1, Ada’s operation ended in line 38.
  notes:
    return not await self.ask("n1", Put(key, value)): 'Step 1: Ada’s operation ended here.'

All keys share one slot:
  rule: other_key
  kind: other_key
  node: |
    def on_put(self, key, value):
        self.disk["slot"] = value
    def on_get(self, key):
        return self.disk["slot"]
  schedule: [A write x apple, Put to n1, B read y, Get to n1]
  text:
    - In step 1, line 33 put apple, a value of x, in n1’s `self.disk['slot']`.
    - In step 2, line 35 sent it to an operation on y.
  notes:
    self.disk["slot"] = value: 'Step 1: stored apple, a value of x.'
    return self.disk["slot"]: 'Step 2: sent it to an operation on y.'

Only the second reply has the value of another key:
  rule: other_key
  kind: other_key
  nodes: 3
  node: |
    def on_put(self, key, value):
        self.disk["slot"] = value
    def on_get(self, key):
        return self.disk.get("slot")
  client: |
    async def read(self, key):
        return (await self.quorum(Get(key), 2))[1]
  schedule: [A write x apple, Put to n2 n3, B read y, Get to n1 n2]
  text:
    - In step 1, line 33 put apple, a value of x, in n2’s `self.disk['slot']`.
    - In step 2, line 35 sent it to an operation on y.
  notes:
    self.disk["slot"] = value: 'Step 1: stored apple, a value of x.'
    return self.disk.get("slot"): 'Step 2: sent it to an operation on y.'

A write takes effect, and says that it has failed:
  rule: failed_write
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, value))
        raise Failed
  schedule: [restart n1, A write x apple, Put to n1, B read x, Get to n1]
  text:
    - In step 2, line 36 said that Ada’s write of apple had failed.
    - In step 2, line 21 put apple in n1’s `self.disk['x']`.
  notes:
    raise Failed: 'Step 2: Ada’s write failed here.'

The second write of a value is dropped:
  rule: written_twice
  node: |
    def on_put(self, key, value):
        if value > self.disk.get(key, ""):
            self.disk[key] = value
  schedule: [A write x apple, Put to n1, A write x plum, Put to n1, A write x apple, Put to n1, B read x, Get to n1]
  text:
    - apple is written more than once in this run. In step 3, n1 got `Put(key='x', value='apple')`, and its disk didn’t change.
    - Line 33 was false.
  notes:
    'if value > self.disk.get(key, ""):': 'Step 3: false on n1.'

Two writes of a value both miss the reader:
  rule: written_twice
  nodes: 2
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, value))
    async def read(self, key):
        return await self.ask("n2", Get(key))
  schedule: [A write x apple, Put to n1, A write x plum, Put to n1, A write x apple, Put to n1, B read x, Get to n2]
  text:
    - apple is written more than once in this run, and a node can have it from either write. Ada’s write ended in step 3.

A value is only in memory:
  rule: forgotten
  kind: forgotten
  node: |
    def start(self):
        self.cache = {}
    def on_put(self, key, value):
        self.cache[key] = value
    def on_get(self, key):
        return self.cache.get(key)
  schedule: [A write x apple, Put to n1, restart n1, B read x, Get to n1]
  text:
    - In step 1, line 35 put apple in n1’s `self.cache['x']`, but it never reached that node’s disk.
    - The restart in step 2 erased the copy in its memory.
  notes:
    self.cache[key] = value: 'Step 1: n1 only keeps apple in memory.'
  blames: n1 in step 2

Starting clears the disk:
  rule: forgotten
  kind: forgotten
  node: |
    def start(self):
        self.disk["x"] = None
  schedule: [A write x apple, Put to n1, restart n1, B read x, Get to n1]
  text:
    - In step 2, line 33 overwrote apple on n1’s disk with `None`.
  notes:
    self.disk["x"] = None: 'Step 2: overwrote apple on n1’s disk.'
  blames: n1 in step 2

A duplicate overwrites the disk behind a correct cache:
  rule: forgotten
  kind: forgotten
  node: |
    def start(self):
        self.cache = dict(self.disk)
    def on_put(self, key, value):
        self.cache[key] = max(value, self.cache.get(key, ""))
        self.disk[key] = value
    def on_get(self, key):
        return self.cache.get(key)
  schedule: [A write x apple, Put to n1, A write x plum, Put to n1, apple to n1, restart n1, B read x, Get to n1]
  text:
    - In step 3, line 36 overwrote plum on n1’s disk with apple.
    - The restart in step 4 erased the copy in its memory.
  notes:
    self.disk[key] = value: 'Step 3: overwrote plum on n1’s disk.'
  blames: n1 in step 3

A cache is not filled after a restart:
  rule: reset_value
  node: |
    def start(self):
        self.cache = {}
    def on_put(self, key, value):
        self.cache[key] = self.disk[key] = value
    def on_get(self, key):
        return self.cache.get(key)
  schedule: [A write x apple, Put to n1, restart n1, B read x, Get to n1]
  text:
    - n1’s restart in step 2 erased apple from `self.cache['x']`.
    - So in step 3, line 37 sent `None` instead of `'apple'`.
  notes:
    self.cache = {}: 'Step 2: n1 had apple here, and now doesn’t.'
    return self.cache.get(key): 'Step 3: sent `None`. Without the restart, it’s `''apple''`.'
  blames: n1 in step 3

A restart lets an old value win:
  rule: reset_value
  node: |
    def start(self):
        self.count = 0
        self.newest = ""
    def on_put(self, key, value):
        self.count += 1
        if value > self.newest:
            self.newest = self.disk[key] = value
  schedule: [A write x apple, Put to n1, A write x plum, Put to n1, restart n1, apple to n1, B read x, Get to n1]
  text:
    - n1’s restart in step 3 changed `self.newest` from plum to `''`.
    - So in step 4, line 37 was true, and apple overwrote plum.
  notes:
    self.newest = "": 'Step 3: n1 had plum here, and now has `''''`.'
    'if value > self.newest:': 'Step 4: true for apple. Without the restart, it isn’t.'
  blames: n1 in step 4

A write is repeated with a new version:
  rule: sent_twice
  node: |
    def on_get(self, key):
        version, value = self.disk[key]
        return value
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, (1, value)))
        await self.ask("n1", Put(key, (2, value)))
  schedule: [A write x apple, Put to n1, B read x, Get to n1, C write x plum, plum to n1, B read x, Get to n1,
    apple to n1, B read x, Get to n1]
  text:
    - In step 1, Ada’s write reached n1 as `Put(key='x', value=(1, 'apple'))` (line 38).
    - In step 5, the same write reached n1 as `Put(key='x', value=(2, 'apple'))` (line 39).
  notes:
    await self.ask("n1", Put(key, (1, value))): 'Step 1: this write reached n1.'
    await self.ask("n1", Put(key, (2, value))): 'Step 5: the same write, in another form.'

A later write has the lower version:
  rule: outranked
  kind: outranked
  nodes: 3
  client: |
    async def write(self, key, value):
        await self.quorum(Put(key, (2 if self.name == "A" else 1, value)), 2)
    async def read(self, key):
        return max(await self.quorum(Get(key), 2))[1]
  schedule: [A write x apple, Put to n1 n2, B write x plum, Put to n2 n3, C read x, Get to n1 n3]
  text:
    - 'In step 3, Cleo did get plum: n3 replied `(1, ''plum'')`.'
    - But n1 replied `(2, 'apple')`.
    - In step 2, line 35 sent `Put(key='x', value=(1, 'plum'))`.
  notes:
    await self.quorum(Put(key, (2 if self.name == "A" else 1, value)), 2): 'Step 2: Ben sent `Put(key=''x'', value=(1, ''plum''))`.'

A node replies with another version than it got:
  rule: outranked
  kind: outranked
  nodes: 3
  node: |
    def on_get(self, key):
        return 7, self.disk[key][1]
  client: |
    async def write(self, key, value):
        await self.quorum(Put(key, (1 if self.name == "A" else 2, value)), 2)
    async def read(self, key):
        return max(await self.quorum(Get(key), 2))[1]
  schedule: [A write x plum, Put to n1 n2, B write x apple, Put to n2 n3, C read x, Get to n1 n3]
  text:
    - 'In step 3, Cleo did get apple: n3 replied `(7, ''apple'')`.'
    - But n1 replied `(7, 'plum')`.
    - n1 had got plum as `Put(key='x', value=(1, 'plum'))`, and line 33 reported it with other numbers.
  notes:
    return 7, self.disk[key][1]: 'Step 3: n1 reported plum with other numbers than it came with.'
  blames: n1 in step 3

A read takes the lower version:
  rule: ignored
  kind: ignored
  nodes: 3
  client: |
    async def write(self, key, value):
        await self.quorum(Put(key, (1 if self.name == "A" else 2, value)), 2)
    async def read(self, key):
        replies = await self.quorum(Get(key), 2)
        return min(replies)[1]
  schedule: [A write x apple, Put to n1 n2, B write x plum, Put to n2 n3, C read x, Get to n1 n3]
  text:
    - 'In step 3, Cleo did get plum: n3 replied `(2, ''plum'')`.'
    - It was in `replies` at line 38, but Cleo continued without it.
  notes:
    return min(replies)[1]: 'Step 3: `replies` had plum, but Cleo continued without it.'

The reply to a write-back decides nothing, even if it is a dict:
  rule: ignored
  kind: ignored
  nodes: 3
  node: |
    def on_put(self, key, value):
        self.disk[key] = value or self.disk.get(key)
        return {"ok": True}
  client: |
    async def read(self, key):
        replies = await self.quorum(Get(key), 2)
        await self.quorum(Put(key, value := replies[0]), 2)
        return value
  schedule: [A write x apple, Put to n2 n3, B read x, Get to n1 n2, Put to n2 n3]
  text:
    - 'In step 2, Ben did get apple: n2 replied `''apple''`.'
    - It was in `replies` at line 39, but Ben continued without it.
  notes:
    await self.quorum(Put(key, value := replies[0]), 2): 'Step 2: `replies` had apple, but Ben continued without it.'

A read takes the first reply:
  rule: ignored
  kind: ignored
  nodes: 3
  schedule: [A write x apple, Put to n2 n3, B read x, Get to n1 n2]
  text:
    - 'In step 2, Ben did get apple: n2 replied `''apple''`.'
    - It was in `replies` at line 29, but Ben continued without it.
  notes:
    return replies[0]: 'Step 2: `replies` had apple, but Ben continued without it.'

A read never looks at its reply:
  rule: ignored
  kind: ignored
  client: |
    async def read(self, key):
        await self.ask("n1", Get(key))
        return
  schedule: [A write x apple, Put to n1, B read x, Get to n1]
  text:
    - 'In step 2, Ben did get apple: n1 replied `''apple''`.'
    - But line 36 continued with `None`.
  notes:
    return: 'Step 2: continued with `None`.'

A read writes a value back, and forgets to return it:
  rule: ignored
  kind: ignored
  client: |
    async def read(self, key):
        value = await self.ask("n1", Get(key))
        await self.ask("n1", Put(key, value))
  schedule: [A write x apple, Put to n1, B read x, Get to n1, Put to n1]
  text:
    - 'In step 2, Ben did get apple: n1 replied `''apple''`.'
    - In step 3, Ben reached the end of `read` without a `return`, so the result is None.
  notes:
    'async def read(self, key):': 'Step 3: this ended without a `return`.'

A coordinator takes the first reply:
  rule: ignored
  kind: ignored
  nodes: 3
  node: |
    async def on_query(self, key):
        values = await self.quorum(Get(key), 2)
        return values[0]
  client: |
    async def read(self, key):
        return await self.ask("n1", Query(key))
  schedule: [A write x apple, Put to n2 n3, B read x, Query to n1, Get to n1 n2]
  text:
    - 'In step 3, n1 did get apple: n2 replied `''apple''`.'
    - It was in `values` at line 34, but n1 continued without it.
  notes:
    return values[0]: 'Step 3: `values` had apple, but n1 continued without it.'

A node looks up the wrong key:
  rule: withheld
  kind: withheld
  node: |
    def on_get(self, key):
        return self.disk.get("key")
  schedule: [A write x apple, Put to n1, B read x, Get to n1]
  text:
    - In step 2, n1 had apple, but answered `Get(key='x')` with `None` (line 33).
  notes:
    return self.disk.get("key"): 'Step 2: n1 had apple, and answered `None`.'
  blames: n1 in step 2

Withholding a value counts for more than a restart that only resets a flag:
  rule: withheld
  kind: withheld
  node: |
    def start(self):
        self.has_data = False
    def on_put(self, key, value):
        self.disk[key] = value
        self.has_data = True
    def on_get(self, key):
        if self.has_data:
            return self.disk[key]
  schedule: [A write x apple, Put to n1, restart n1, B read x, Get to n1]
  text:
    - In step 3, n1 had apple, but answered `Get(key='x')` with `None` (line 37).
    - In step 3, n1 reached the end of `on_get` without a `return`, so the result is None.
  notes:
    'def on_get(self, key):': 'Step 3: n1 had apple, and answered `None`.'
  blames: n1 in step 3

A withheld value breaks an invariant:
  rule: withheld
  kind: withheld
  node: |
    async def on_timer(self):
        self.disk["copy"] = await self.ask("n1", Get("y"))
  exercise: |
    def has_copy(run):
        assert run.nodes[0].disk.get("copy", True), "apple is missing"
    INVARIANTS = [has_copy]
  schedule: [A write x apple, Put to n1, timer n1, Get to n1]
  text:
    - In step 2, n1 had apple, but answered `Get(key='y')` with `None` (line 18).
    - In step 2, line 33 set n1’s `self.disk['copy']` to `None`.
  notes:
    return self.disk.get(key): 'Step 2: n1 had apple, and answered `None`.'
    self.disk["copy"] = await self.ask("n1", Get("y")): 'Step 2: n1 set this to `None`.'
  blames: n1 in step 2

A restart resets a flag that writes depend on:
  rule: reset_state
  node: |
    def start(self):
        self.is_leader = False
    def on_timer(self):
        self.is_leader = True
    def on_put(self, key, value):
        if self.is_leader:
            self.disk[key] = value
  schedule: [timer n1, restart n1, A write x apple, Put to n1, B read x, Get to n1]
  text:
    - n1’s restart in step 2 changed `self.is_leader` from `True` to `False`.
    - So in step 3, line 37 was false for `Put(key='x', value='apple')`.
  notes:
    self.is_leader = False: 'Step 2: n1 had `True` here, and now has `False`.'
    'if self.is_leader:': 'Step 3: false. Without the restart, it isn’t.'
  blames: n1 in step 3

A restart only matters for the second request after it:
  rule: reset_state
  node: |
    def start(self):
        self.is_leader = False
    def on_timer(self):
        self.is_leader = True
    def on_put(self, key, value):
        if self.is_leader:
            self.disk[key] = value
  schedule: [timer n1, restart n1, B read x, Get to n1, A write x apple, Put to n1, B read x, Get to n1]
  text:
    - n1’s restart in step 2 changed `self.is_leader` from `True` to `False`.
    - So in step 4, line 37 was false for `Put(key='x', value='apple')`.
  notes:
    self.is_leader = False: 'Step 2: n1 had `True` here, and now has `False`.'
    'if self.is_leader:': 'Step 4: false. Without the restart, it isn’t.'
  blames: n1 in step 4

A node keeps the last value in the alphabet:
  rule: proof_not_stored
  kind: not_stored
  node: |
    def on_put(self, key, value):
        if value > self.disk.get(key, ""):
            self.disk[key] = value
  schedule: [A write x plum, Put to n1, A write x apple, Put to n1, B read x, Get to n1]
  text:
    - In step 2, n1 got `Put(key='x', value='apple')`, and didn’t store apple.
    - Line 33 was false, and it kept `'plum'`.
  notes:
    'if value > self.disk.get(key, ""):': 'Step 2: false for apple on n1.'
  blames: n1 in step 2

A node stores something else:
  rule: proof_not_stored
  kind: not_stored
  node: |
    def on_put(self, key, value):
        if value:
            self.disk[key] = None
  schedule: [A write x apple, Put to n1, B read x, Get to n1]
  text:
    - In step 1, n1 got `Put(key='x', value='apple')`, and didn’t store apple.
    - In step 1, line 34 set n1’s `self.disk['x']` to `None`.
  notes:
    self.disk[key] = None: 'Step 1: n1 set this to `None`.'
  blames: n1 in step 1

A node only stores in a local variable:
  rule: proof_not_stored
  kind: not_stored
  node: |
    def on_put(self, key, value):
        disk = dict(self.disk)
        disk[key] = value
  schedule: [A write x apple, Put to n1, B read x, Get to n1]
  text:
    - In step 1, n1 got `Put(key='x', value='apple')`, and didn’t store apple.
    - The last line that it ran was 34.
  notes:
    disk[key] = value: 'Step 1: n1 got this far, without storing apple.'
  blames: n1 in step 1

A node is right to keep the higher version:
  rule: proof_not_stored
  kind: outranked
  node: |
    def on_put(self, key, value):
        if value > self.disk.get(key, ()):
            self.disk[key] = value
    def on_get(self, key):
        return self.disk[key][1]
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, (2 if self.name == "A" else 1, value)))
  schedule: [A write x apple, Put to n1, B write x plum, Put to n1, C read x, Get to n1]
  text:
    - In step 2, n1 got `Put(key='x', value=(1, 'plum'))`, and didn’t store plum.
    - Line 33 was false, and it kept `(2, 'apple')`.
    - In step 2, line 40 sent `Put(key='x', value=(1, 'plum'))`.
  notes:
    await self.ask("n1", Put(key, (2 if self.name == "A" else 1, value))): 'Step 2: Ben sent `Put(key=''x'', value=(1, ''plum''))`.'
  blames: n1 in step 2

A write waits for one node:
  rule: too_few_copies
  kind: too_few
  nodes: 3
  client: |
    async def write(self, key, value):
        await self.quorum(Put(key, value), 1)
  schedule: [A write x apple, Put to n1, B read x, Get to n2 n3]
  text:
    - 'Ada’s write ended in step 1 with apple only on n1: line 35 waited for no more replies.'
    - In step 2, Ben heard from n2 and n3 instead.
  notes:
    await self.quorum(Put(key, value), 1): 'Step 1: stopped waiting, with apple only on n1.'

A read asks one node:
  rule: too_few_copies
  kind: too_few
  nodes: 3
  client: |
    async def read(self, key):
        return await self.ask("n3", Get(key))
  schedule: [A write x apple, Put to n1 n2, B read x, Get to n3]
  text:
    - 'Ada’s write ended in step 1 with apple only on n1 and n2: line 25 waited for no more replies.'
    - In step 2, Ben heard from n3 instead.
  notes:
    return await self.ask("n3", Get(key)): 'Step 2: Ben only heard from n3.'

A write stops counting too early:
  rule: too_few_copies
  kind: too_few
  nodes: 3
  client: |
    async def write(self, key, value):
        async for node, reply in self.broadcast(Put(key, value)):
            if node == "n1":
                break
  schedule: [A write x apple, Put to n1, B read x, Get to n2 n3]
  text:
    - In step 1, line 36 was true, and Ada’s write ended with apple only on n1.
    - In step 2, Ben heard from n2 and n3 instead.
  notes:
    'if node == "n1":': 'Step 1: true, with apple only on n1.'

A read does not write back:
  rule: too_few_copies
  kind: too_few
  nodes: 3
  schedule: [A write x apple, Put to n1, B read x, Get to n1 n2, C read x, Get to n2 n3]
  text:
    - Ben’s read ended in step 2 (line 29) with apple only on n1.
    - In step 3, Cleo heard from n2 and n3 instead.
  notes:
    return replies[0]: 'Step 2: returned, with apple only on n1.'

A duplicate overwrites a newer value:
  rule: overwritten
  kind: overwritten
  schedule: [A write x apple, Put to n1, A write x plum, Put to n1, apple to n1, B read x, Get to n1]
  text:
    - In step 3, n1 handled Put, and line 21 replaced `'plum'` with `'apple'`.
  notes:
    self.disk[key] = value: 'Step 3: overwrote plum on n1.'
  blames: n1 in step 3

The quorums overlap, but a node loses the value before the write ends:
  rule: overwritten
  kind: overwritten
  nodes: 3
  schedule: [A write x apple, Put to n1 n3, A write x plum, plum to n2, apple to n2, plum to n1, B read x, Get to n2 n3]
  text:
    - In step 3, n2 handled Put, and line 21 replaced `'plum'` with `'apple'`.
  notes:
    self.disk[key] = value: 'Step 3: overwrote plum on n2.'
  blames: n2 in step 3

An empty record has the higher version:
  rule: overwritten
  kind: outranked
  node: |
    def on_timer(self):
        self.send("n1", Put("x", (9, None)))
    def on_get(self, key):
        return self.disk[key][1]
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, (1, value)))
  schedule: [A write x apple, Put to n1, timer n1, Put to n1, B read x, Get to n1]
  text:
    - In step 2, n1 handled Put, and line 21 replaced `(1, 'apple')` with `(9, None)`.
    - In step 2, line 33 sent `Put(key='x', value=(9, None))`.
  notes:
    self.send("n1", Put("x", (9, None))): 'Step 2: n1 sent `Put(key=''x'', value=(9, None))`.'
  blames: n1 in step 2

A node uses the length of a value as its version:
  rule: overwritten
  kind: outranked
  node: |
    def on_put(self, key, value):
        self.disk[key] = (len(value), value)
    def on_get(self, key):
        return self.disk[key][1]
  schedule: [A write x apple, Put to n1, A write x plum, Put to n1, apple to n1, B read x, Get to n1]
  text:
    - In step 3, n1 handled Put, and line 33 replaced `(4, 'plum')` with `(5, 'apple')`.
    - In step 2, line 33 set n1’s `self.disk['x']` to `(4, 'plum')`.
  notes:
    self.disk[key] = (len(value), value): 'Step 2: n1 set this to `(4, ''plum'')`.'
  blames: n1 in step 3

A timer deletes a value:
  rule: overwritten
  kind: overwritten
  node: |
    def on_timer(self):
        self.disk.clear()
  schedule: [A write x apple, Put to n1, timer n1, B read x, Get to n1]
  text:
    - In step 2, n1 handled on_timer, and line 33 deleted `'apple'`.
  notes:
    self.disk.clear(): 'Step 2: deleted apple on n1.'
  blames: n1 in step 2

Gossip only updates keys that a node has:
  rule: not_stored
  kind: not_stored
  nodes: 2
  node: |
    async def on_forward(self, key, value):
        self.disk[key] = value
        self.send("n2", Put(key, value))
    def on_put(self, key, value):
        if key in self.disk:
            self.disk[key] = value
  client: |
    async def write(self, key, value):
        await self.ask("n1", Forward(key, value))
  exercise: |
    GOAL = "convergence"
  schedule: [A write x apple, Forward to n1, settle]
  text:
    - In step 2, n2 got `Put(key='x', value='apple')`, and didn’t store apple.
    - Line 36 was false.
  notes:
    'if key in self.disk:': 'Step 2: false on n2.'
  blames: n2 in step 2

A write does not wait:
  rule: no_copies
  kind: too_few
  client: |
    async def write(self, key, value):
        self.send("n1", Put(key, value))
  schedule: [A write x apple, B read x, Get to n1]
  text:
    - 'Ada’s write ended in step 1 with apple on no node: line 35 waited for no more replies.'
    - In step 2, Ben heard from n1 instead.
  notes:
    self.send("n1", Put(key, value)): 'Step 1: stopped waiting, with apple on no node.'

A write does nothing:
  rule: no_copies
  kind: too_few
  client: |
    async def write(self, key, value):
        return True
  schedule: [A write x apple, B read x, Get to n1]
  text:
    - Ada’s write ended in step 1 (line 35) with apple on no node.
    - In step 2, Ben heard from n1 instead.
  notes:
    return True: 'Step 1: returned, with apple on no node.'

A write takes a refusal for an acknowledgment:
  rule: no_copies
  kind: too_few
  node: |
    def on_put(self, key, value):
        return False
  schedule: [A write x apple, Put to n1, B read x, Get to n1]
  text:
    - 'Ada’s write ended in step 1 with apple on no node: line 25 waited for no more replies.'
    - In step 2, Ben heard from n1 instead.
  notes:
    await self.quorum(Put(key, value), self.majority): 'Step 1: stopped waiting, with apple on no node.'

A loop takes a refusal for an acknowledgment:
  rule: no_copies
  kind: too_few
  node: |
    def on_put(self, key, value):
        return False
  client: |
    async def write(self, key, value):
        async for node, reply in self.broadcast(Put(key, value)):
            if node == "n1":
                break
  schedule: [A write x apple, Put to n1, B read x, Get to n1]
  text:
    - In step 1, line 38 was true, and Ada’s write ended with apple on no node.
    - In step 2, Ben heard from n1 instead.
  notes:
    'if node == "n1":': 'Step 1: true, with apple on no node.'

A coordinator passes a value on, and does not wait:
  rule: no_copies
  kind: too_few
  node: |
    async def on_forward(self, key, value):
        self.send("n1", Put(key, value))
  client: |
    async def write(self, key, value):
        await self.ask("n1", Forward(key, value))
  schedule: [A write x apple, Forward to n1, B read x, Get to n1]
  text:
    - 'Ada’s write ended in step 1 with apple on no node: line 37 waited for no more replies.'
    - In step 2, Ben heard from n1 instead.
  notes:
    await self.ask("n1", Forward(key, value)): 'Step 1: stopped waiting, with apple on no node.'

There is no gossip:
  rule: never_arrived
  nodes: 2
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, value))
  exercise: |
    GOAL = "convergence"
  schedule: [A write x apple, Put to n1, settle]
  text:
    - In step 1, line 21 put apple in n1’s `self.disk['x']`.
    - No message took it to n2.

A node that gets a value back isn't to blame:
  rule: never_arrived
  nodes: 2
  node: |
    def on_timer(self):
        if self.disk and not hasattr(self, "is_done"):
            self.is_done = True
            self.send("n1", Put("x", self.disk.pop("x")))
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, value))
  exercise: |
    GOAL = "convergence"
  schedule: [A write x apple, Put to n1, timer n1, Put to n1, settle]
  text:
    - In step 1, line 21 put apple in n1’s `self.disk['x']`.
    - No message took it to n2.

An outbox is emptied too early:
  rule: never_arrived
  nodes: 2
  node: |
    def on_put(self, key, value):
        self.disk[key] = value
        self.outbox = [("n2", value)]
    def on_timer(self):
        self.outbox = []
  client: |
    async def write(self, key, value):
        await self.ask("n1", Put(key, value))
  exercise: |
    GOAL = "convergence"
  schedule: [A write x apple, Put to n1, timer n1, settle]
  text:
    - In step 1, line 33 put apple in n1’s `self.disk['x']`.
    - No message took it to n2.
    - In step 2, line 36 removed an entry with n2 and apple from n1’s `self.outbox`.
  notes:
    self.outbox = []: 'Step 2: removed apple, which n2 never got.'
  blames: n1 in step 2

Gossip is sent once, and lost:
  rule: never_arrived
  nodes: 2
  node: |
    async def on_forward(self, key, value):
        self.disk[key] = value
        self.send("n2", Put(key, value))
  client: |
    async def write(self, key, value):
        await self.ask("n1", Forward(key, value))
  exercise: |
    GOAL = "convergence"
  schedule: [A write x apple, Forward to n1, lose Put to n2, settle]
  text:
    - In step 1, line 33 put apple in n1’s `self.disk['x']`.
    - 'No message with it reached n2: the last one, n1’s Put, was lost in step 2.'
  notes:
    self.send("n2", Put(key, value)): 'Step 2: this message to n2 was lost.'

A read makes up a value:
  rule: last_step
  client: |
    async def read(self, key):
        return "fig"
  schedule: [B read x]
  text:
    - In step 1, Ben’s operation ended in line 35.
  notes:
    return "fig": 'Step 1: Ben’s operation ended here.'

A reply breaks an invariant that names no value:
  rule: last_step
  node: |
    async def on_timer(self):
        self.disk["copy"] = await self.ask("n1", Get("y"))
  exercise: |
    def has_copy(run):
        assert run.nodes[0].disk.get("copy", True), "the copy is empty"
    INVARIANTS = [has_copy]
  schedule: [timer n1, Get to n1]
  text:
    - In step 1, n1 answered Get with `None` (line 18).
    - In step 1, line 33 set n1’s `self.disk['copy']` to `None`.
  notes:
    return self.disk.get(key): 'Step 1: n1 answered `None`.'
    self.disk["copy"] = await self.ask("n1", Get("y")): 'Step 1: n1 set this to `None`.'
  blames: n1 in step 1
