/**
 * The types of the description of a moment (picture.js).
 *
 * @import { ClusterState, ComparedWrite, MessageState, NoteState, OperationState, Vector, VerdictState, Version } from "../wire.js"
 * @import { Scene, SceneNode } from "./scene.js"
 * @import { Selection } from "./selection.js"
 * @import { LogLine, Timeline } from "./timeline.js"
 * @import { TombstoneNews } from "./tombstones.js"
 * @import { Value } from "./values.js"
 *
 * @typedef {object} Hidden what would give an answer away, or what no text has explained yet
 * @property {boolean} threshold how many answers an operation needs, and what follows from it
 * @property {boolean} rule that quorums overlap, or have to
 * @property {boolean} quorums their areas, except for an operation that the user selects
 * @property {boolean} effect what a change has done to a workload
 * @property {boolean} holds that messages are held, if an activity only does so to put them in order
 * @property {boolean} strip the chart of recent requests
 * @property {boolean} guarantees their card
 * @property {boolean} future what the slider and the diagram know about the time after the moment on screen
 *
 * @typedef {readonly (string | [first: string, last: string])[]} ExcerptGoals the space-time diagram shows only what met
 *   these goals, and everything between the two of a pair; empty: the whole run
 *
 * @typedef {object} Story the part of the run that the page's text is about
 * @property {0 | 1 | null} side the only cluster of a comparison to show; null: both
 * @property {readonly string[]} bystanders the clients to leave out, as long as they do nothing
 * @property {ExcerptGoals} excerpt
 * @property {number} prepared_us what happened before this time has only set the scene, so it's no news
 * @property {boolean | null} hasGossip whether the nodes are going to gossip; null: that's up to the user
 *
 * @typedef {object} PictureFields
 * @property {Readonly<Hidden>} hides
 * @property {Readonly<Story>} story
 * @property {object | null} lesson the one that explains what's on screen, in its own order
 * @property {((picture: Picture, shown: Shown) => Picture) | null} describe completes the picture with what only its
 *   page knows
 *
 * @typedef {Readonly<PictureFields>} PictureMode the part of a page's mode that a picture depends on
 *
 * @typedef {object} Shown a moment on screen
 * @property {Scene} scene
 * @property {Timeline} timeline
 * @property {number} at_us
 * @property {boolean} isMoving
 * @property {Selection} selection
 * @property {PictureMode} mode
 * @property {Shown} [neighbor] the other cluster of a comparison, if both are on screen
 *
 * @typedef {object} Picture
 * @property {string} key the key whose values the nodes show
 * @property {boolean} hasKeys whether there are others
 * @property {ClusterState} cluster
 * @property {NodeCard[]} nodes from left to right
 * @property {ClientCard[]} clients from left to right
 * @property {Coordinator[] | null} coordinators from left to right; null: clients talk to the replicas themselves
 * @property {boolean} hasPaxos whether nodes and coordinators show their ballots
 * @property {(ballot: Version, key?: string) => Value} toBallot returns a ballot's number, in the color of its
 *   operation's value. Each key counts its own ballots. The default is the key on screen.
 * @property {{ winner: Value, loser: Value, rule: string, writer: string } | null} tie two values on the nodes that
 *   have the same version, and what decides between them
 * @property {DatacenterView[]} datacenters from left to right; []: all nodes are in one place
 * @property {LogLine | null} line the latest note that matters; null: nothing has happened, or an operation is selected
 * @property {NoteState[]} notes those of the same operation, gossip round, or node, up to that line
 * @property {boolean} isGossiping whether they're about a gossip round that hasn't ended
 * @property {TombstoneNews | null} news what has just become of a tombstone or a value with a TTL
 * @property {Operation | null} operation the one that the moment is about. It's on its client's card
 * @property {Area[]} areas the operation's quorum. Before a read's, that of the write which it returned or missed.
 *   After a node's fault, that of the write just before it
 * @property {string[]} shared the nodes in both areas
 * @property {Trail[]} trails
 * @property {Gossip} gossip
 * @property {TransferView[]} transfers those since the last move, or of the selected operation, in time order
 * @property {boolean} isRebalancing whether the latest news is that data has moved, or a copy is dropped
 * @property {PartitionSide[]} sides from left to right; []: no line divides the nodes
 * @property {boolean} anyNodesWillDo whether a write is OK if enough nodes are up, whichever they are
 * @property {{ node: string, cause: string, relation: string, write: Operation } | null} staleReply if a node is just
 *   giving the selected read an answer without this write: why it lacks it, and what the read will do with the write
 * @property {import("../wire.js").MissingState | null} missing the last OK write of the key, if no node has it
 * @property {KeptView[]} kept the nodes that have just got a write, and kept their own record instead
 * @property {boolean} isRushing whether it's a still of a run that plays too fast for messages
 * @property {boolean} hidesThreshold
 * @property {boolean} hidesRule
 * @property {(text: string, version: Version | null, isSibling?: boolean, vector?: Vector) => Value} toValue
 * @property {boolean} [hasNoArches] whether the nodes never send to each other, so that the lane can have that room
 * @property {(id: string) => Contents} [contentsOf] replaces what each message says
 *
 * @typedef {object} NodeCard
 * @property {string} id
 * @property {SceneNode["state"]} state
 * @property {Value[]} values several are siblings
 * @property {number} counter of its version; 0: it has none
 * @property {"newest" | "behind" | "differs" | "empty" | "aside" | "purged" | "was_deleted"} standing differs: another
 *   node has a value that may be newer, older, or concurrent; empty: no node has a value; aside: not a replica, with
 *   no value or an old one; purged: its tombstone is gone; was_deleted: nothing is newer, but a tombstone had replaced its
 *   value on some node
 * @property {boolean} isAwaiting whether a write that it lacks is on its way to it
 * @property {boolean} isFresh whether the strip says that it has the last OK write, even if it lacks one that isn't OK
 * @property {boolean} isLeader whether it believes that it leads. If it's down, only until another node has taken over
 * @property {boolean} isWiped whether it has lost its disk, and stored no value since
 * @property {boolean} isHome whether it's a replica of the key, while some other node isn't
 * @property {boolean} isReplica whether it's a replica of the key, or is becoming one
 * @property {number} rack its number, from 1; 0: its data center has no other
 * @property {number} lag how many writes of the key it's behind the leader; 0: it isn't, or there's no leader
 * @property {{ promised: Value | null, accepted: Value | null, value: Value | null }} [paxos] its ballots, and the value
 *   that it has accepted
 * @property {{ target: string, value: Value }[]} hints
 * @property {string[]} timeLeft wordings of the time until its value expires, or its tombstone can be purged
 * @property {number} otherKeys how many other keys it stores
 * @property {string} [status] replaces what it says about its values
 *
 * @typedef {{ node: string, winners: Value[], loser: Value, operations: (string | null)[] }} KeptView operations: the
 *   one that brought the loser, and those that wrote the winners
 *
 * @typedef {object} ClientCard
 * @property {string} id
 * @property {string} name
 * @property {number} skew_us
 * @property {Operation | null} operation its latest one, unless another one is selected
 * @property {Operation | null} earlier one that began before that, and hadn't ended by then
 * @property {string | null} staleRead the stale read that “Why?” explains: the card's operation, if it is one
 * @property {{ verb: string, blank: string, verdict: string, reason: string }} [words] replace those about its operation
 *
 * @typedef {object} Coordinator a node that handles operations for clients, and counts the replies
 * @property {string} node
 * @property {string | null} role what its protocol calls it
 * @property {boolean} isLeader whether it does so for all clients, also while it has no operation
 * @property {boolean} isDown
 * @property {number | null} term a leader's, if there has been more than one
 * @property {Operation[]} operations its latest one, and those that it handled at the same time
 *
 * @typedef {object} Operation
 * @property {string} id
 * @property {OperationState} state
 * @property {"pending" | "ok" | "fail" | "unknown" | "stale" | "inversion"} outcome
 * @property {Value[]} values what it writes, or what it has read
 * @property {string | null} by the coordinator that collects the answers; null: there is none
 * @property {Value[]} handled what that coordinator writes, or has read
 * @property {string} [level] its consistency level
 * @property {string} place the coordinator's data center; "": there are no others
 * @property {boolean} isUnavailable whether the coordinator knew that too few replicas were up to begin, or to commit
 * @property {{ up: number, needed: number } | null} shortage how many those were, and how many it needed
 * @property {boolean} isHinted whether the coordinator said OK to a write that no replica has acknowledged
 * @property {string} decision the outcome as its coordinator knows it, which its client may not yet
 * @property {ClusterState["session"]} session what its client does so that this read doesn't go back
 * @property {boolean} isConfirmed whether it's a read for which the leader asks a majority if it still leads
 * @property {readonly string[]} asked
 * @property {Reply[]} replies what its client or coordinator has from each node
 * @property {Reply[]} received what the client itself has: the same, or only the answer of the node that it asked
 * @property {string[]} counted the nodes whose answers count
 * @property {number} have how many answers count
 * @property {number | null} needed null: unknown, or hidden
 * @property {readonly string[]} [steps] what each round of Paxos so far was for
 * @property {readonly Version[]} [ballots] the ballot of each of these rounds
 * @property {["ask" | "compare", "store"] | ["read", "write_back"] | null} rounds their names, if there are two
 * @property {0 | 1} round the index of the current one
 * @property {string[]} holders the nodes that have its record, even if the value has expired
 * @property {readonly ComparedWrite[]} compared what the engine reports about a read and the writes before it
 * @property {{ value: Value, client: string, reason: string, lacking: ComparedWrite["lacking"], inFlightTo: string[] }
 *   | null} missed the newer value that a stale read didn't return, the client that had written or read it, why each node
 *   lacked it, and the nodes that it's in flight to now
 * @property {VerdictState | null} wrong why a read of a counter or a set can't be right, if the verdict is about it
 *
 * @typedef {object} Gossip
 * @property {boolean} hasStage whether the clients make room for it. They do from a round until their next operation
 * @property {RoundView | null} round the one that's running, or has ended since the last move
 * @property {ExchangeView[]} exchanges that round's, and other recent ones
 *
 * @typedef {object} RoundView
 * @property {number} at_us
 * @property {number} ended_us Infinity: a message is in flight, or held
 * @property {number} number from 1, since the key was last written; 0: unknown
 * @property {ClusterState["gossip_mode"] | null} mode null: its exchanges differ
 * @property {boolean} hasTrees
 * @property {boolean} isCatchUp whether its callers have restarted, and ask all the others
 * @property {boolean} isRunning
 * @property {ExchangeView[]} exchanges
 * @property {string[]} wereBehind the replicas that had something to gain when it began
 *
 * @typedef {object} ExchangeView see exchanges.js
 * @property {string} id
 * @property {string} caller
 * @property {string} peer
 * @property {string} call
 * @property {ClusterState["gossip_mode"]} mode
 * @property {boolean} isCatchUp
 * @property {string[]} receivers those of the two that it can update
 * @property {number} began_us
 * @property {number} ended_us Infinity: not yet. A refusal that's on its way doesn't count
 * @property {number | null} round_us when its round began; null: a timer began it
 * @property {boolean} hasLane whether no client needed the lane then
 * @property {boolean} matters whether it's worth following. That's known from its start, and gives no answer away
 * @property {boolean} isProminent whether it matters, and belongs to the round on screen
 * @property {string} message the one on its way; "": none
 * @property {Transfer & { isHigher: boolean } | null} offer the value in that message; isHigher: it has beaten a version
 * @property {Update[]} updates
 * @property {Miss[]} misses once it has ended, one for each node that it could have updated, but hasn't
 *
 * @typedef {{ source: string, target: string, values: Value[], before: Value[] }} Transfer before: what the target had
 * @typedef {Transfer & { at_us: number, writes: string[], isReplaced: boolean, isKept: boolean, keyCount: number }} Update
 *   a transfer that its target has stored, with news about `keyCount` keys. It has no values or new writes if the key on
 *   the stage isn't one of them; isReplaced: nothing is left of what the target had; isKept: that hasn't changed since
 *
 * @typedef {object} TransferFacts see transfers.js
 * @property {string} id
 * @property {import("../wire.js").TransferState["cause"]} cause with a drop, the source is the node itself
 * @property {string | null} operation the read that has repaired the node
 * @property {boolean} hasArrow
 * @typedef {Update & TransferFacts} TransferView
 *
 * @typedef {object} Miss
 * @property {string} node
 * @property {string} partner
 * @property {"cut" | "lost" | "down" | "frozen" | "nothing" | "early" | "known" | "skipped"} reason nothing: the partner
 *   had nothing newer; early: but it does now; known: the node no longer needed it; skipped: they didn't compare the key
 * @property {{ source: string, target: string, part: number } | null} stop the message that a fault has stopped, and
 *   how far it got, from 0 to 1
 *
 * @typedef {object} Reply
 * @property {string} node
 * @property {"counted" | "late" | "refused" | "rejected" | "missing"} status refused: the node is down; rejected: it
 *   has said no, for example to a low ballot; missing: the operation ended badly without its answer
 * @property {"ack" | "value" | "version"} kind
 * @property {Value | null} value
 * @property {Version} [promised] that higher ballot
 * @property {number} count how many siblings the answer had. `value` is the last one
 * @property {boolean} [isDuplicate] a replica and its fallback node count as one, and the other has answered first
 * @property {number} arrival lower for a reply that arrived earlier
 *
 * @typedef {{ kind: "write" | "read", operation: Operation, isOnCard: boolean }} Area it covers the nodes that counted;
 *   isOnCard: the card of its client shows these answers
 * @typedef {Pick<MessageState, "source" | "target" | "operation" | "role">} Ends what decides the path of a message
 * @typedef {Ends & { value: Value | null, lostAt: number | null, isRefused?: boolean, isFailure?: boolean }} Trail the path of a message that
 *   has ended; lostAt: how far it got, from 0 to 1; null: it arrived; isRefused: its target was down;
 *   isFailure: it told a client that its operation had failed, or a proposer that its ballot was rejected
 * @typedef {{ name: string, n: number, nodes: string[], clients: string[], isCutOff: boolean }} DatacenterView n: its
 *   copies of each key; isCutOff: its nodes reach each other, but no others
 * @typedef {{ nodes: string[], clients: string[], up: number, canWrite: boolean | null }} PartitionSide a part of the network
 *   that no message leaves; canWrite: whether enough of its nodes are up; null: it depends on more than that
 * @typedef {object} Contents what a message says
 * @property {Value | null} value what it carries
 * @property {string} text what it says instead
 * @property {string} [shortText] for little room
 * @property {Value | null} [about] the value whose color it has
 * @property {"ok" | "no"} [verdict] whether it agrees
 */
export {};
