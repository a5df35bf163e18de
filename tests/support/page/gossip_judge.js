/**
 * Check what a stage and its caption say about gossip against what the engine really did (gossip_runs.py). This reads
 * only the DOM, and imports nothing from the page. A text that it doesn't know is wrong.
 */
const KEY = "x";
const RUMOR_NODES = 10;
/** With more lines, or above the row, there may be no room for a label. */
const LABELED_MAX = 16;
/** A line between neighbors is short, so fewer lines can take the room for its label. */
const SHORT_LABELED_MAX = 10;
const CURVE_ROUNDS = 10;

export const textOf = (element) => (element?.textContent ?? "").replace(/\s+/g, " ").trim();
const distinct = (items) => [...new Set(items)];
const same = (a, b) => a.toSorted().join() === b.toSorted().join();
const isOfGossip = ({ classList }) => !classList.contains("transferred");
const linkOf = ({ source, target }) => `${source}>${target}`;
/** Whether a text names exactly these nodes, or counts them. */
const are = (text, ids) => (/^\d/.test(text) ? parseInt(text, 10) === ids.length : same(text.match(/n\d+/g), ids));

/** Return the elements with one of these classes. That's much faster than happy-dom's selectors. */
function withClass(root, names, found = []) {
  for (let child = root.firstElementChild; child; child = child.nextElementSibling) {
    if (
      child
        .getAttribute("class")
        ?.split(" ")
        .some((name) => names.includes(name))
    )
      found.push(child);
    else withClass(child, names, found);
  }
  return found;
}

const PLACEHOLDERS = { N: "(n\\d+)", NS: "(\\d+ nodes|n\\d+(?:(?:, and|,| and) n\\d+)*)", C: "(\\d+)", V: "(.+)" };
const patterns = new Map();

/** Return the first claim that a text matches, and whether it holds. A claim's placeholders are its arguments. */
function claimIn(text, claims) {
  for (const [claim, holds] of Object.entries(claims)) {
    if (!patterns.has(claim)) {
      const source = claim.replaceAll("(", "(?:").replace(/\b(NS|N|C|V)\b/g, (name) => PLACEHOLDERS[name]);
      patterns.set(claim, new RegExp(`^(?:${source})$`));
    }
    const match = text.match(patterns.get(claim));
    if (match) return { claim, holds: holds(...match.slice(1).filter(Boolean)) };
  }
  return null;
}

/** A run up to the end of a step. */
export class Truth {
  constructor(run, step) {
    Object.assign(this, run, { step, now: run.steps[step] });
    this.nodes = Object.keys(this.now.stored);
    this.sent = Object.values(run.messages).filter(({ sent }) => sent <= step);
    this.underWay = this.sent.filter(({ ended }) => !(ended <= step));
    this.news = this.sent.filter(({ read, changed }) => read <= step && changed.length);
    this.learned = this.news.filter(({ changed }) => changed.includes(KEY)).sort((a, b) => a.read - b.read);

    const starts = this.sent.filter((message) => this.isByHand(message)).map(({ start }) => start);
    /** The first step of each round. Those of one microsecond are one round. */
    this.starts = starts.sort((a, b) => a - b).filter((start, i) => this.timeOf(start) !== this.timeOf(starts[i - 1]));
    this.start = this.starts.at(-1);
    this.round = this.roundFrom(this.start);
    this.calls = this.round.filter(({ id, call }) => id === call);
    this.isRunning = this.round.some(({ id }) => this.now.flying.includes(id));
  }

  timeOf(step) {
    return this.steps[step]?.at_us;
  }

  runningAt(step) {
    const { stored, down, frozen } = this.steps[step];
    return Object.keys(stored).filter((node) => !down.includes(node) && !frozen.includes(node));
  }

  /** Among timers, nothing tells a single node's round from theirs. */
  isByHand({ id, call, start, isCatchUp }) {
    if (id !== call) return false;
    if (isCatchUp || !this.settings.every_us) return true;
    const { command } = this.steps[start];
    return command?.type === "gossip" && !command.node && this.runningAt(start).length > 1;
  }

  roundFrom(first) {
    return this.sent.filter(({ call, start }) => call && this.timeOf(start) === this.timeOf(first));
  }

  /** Whether the latest round has to be on the stage: until an operation, a move after its end, or a timer's period. */
  get isRoundDue() {
    const moves = this.steps.slice(this.start, this.step + 1).filter(({ command }) => command);
    if (!this.round.length || moves.some(({ command }) => command.client)) return false;
    const end_us = Math.max(...this.round.map(({ ended }) => (ended <= this.step ? this.timeOf(ended) : Infinity)));
    if (this.now.at_us > end_us + (this.settings.every_us || Infinity)) return false;
    return moves.every(({ at_us, command }) => at_us < end_us || command.message || command.type === "thaw");
  }

  /** Whether nothing but the latest round has happened since it began. */
  get isUndisturbed() {
    const ids = this.round.map(({ id }) => id);
    const steps = this.steps.slice(this.start, this.step + 1);
    const hasOperation = ({ changes }) => changes.some(({ kind }) => kind === "operation" || kind === "coordination");
    const isOwn = (step, i) =>
      (!i || !step.command) && !hasOperation(step) && step.flying.every((id) => ids.includes(id));
    return ids.length > 0 && steps.every(isOwn);
  }

  lacks(state, other) {
    return this.states[state ?? 0].lacks.includes(other);
  }

  /** Whether a node stores one value, although a client's write has brought it another. */
  hasKept(node, name, rival) {
    const isRival = ({ kind, fields }) =>
      kind === "message" && fields?.target === node && fields.fate === "delivered" && fields.value === rival;
    const hasGotRival = this.steps.slice(0, this.step + 1).some(({ changes }) => changes.some(isRival));
    return hasGotRival && this.names(name, this.now.stored[node]);
  }

  isBehind(node) {
    return this.nodes.some((other) => this.lacks(this.now.stored[node], this.now.stored[other]));
  }

  /** Whether a text is a name for a state: its value, its version, both, or the number of its siblings. */
  names(text, state) {
    const { values } = this.states[state];
    if (values.length !== 1) return text === `${values.length} siblings`;
    const [[value, counter]] = values;
    const word = { "∅": "tombstone", "{}": "empty" }[value] ?? value;
    const [, ms] = text.match(/t=([\d.]+)$/) ?? [];
    const version = Math.abs(ms * 1000 - counter) <= 51 ? `t=${ms}` : `v${counter}`;
    return [word, version, `${word} ${version}`].includes(text.replace(/^the /, ""));
  }

  /** Return the messages that have led to the last one on a line, without a refusal. */
  chainOf(line) {
    const chain = [];
    let message = this.sent.findLast((other) => other.line === line);
    for (; message; message = this.messages[message.answers]) chain.unshift(message);
    return chain.filter(({ type }) => type !== "refusal");
  }

  get chains() {
    return distinct(this.round.map(({ line }) => line)).map((line) => this.chainOf(line));
  }

  /** Return the nodes that an exchange can update. */
  receiversOf(chain) {
    const [{ source, target, sent, isCatchUp }] = chain;
    const mode = isCatchUp ? "pull" : this.steps[sent].mode;
    const { pull = mode !== "push", push = mode !== "pull" } = chain.find(({ type }) => type === "gossip_digest") ?? {};
    return [pull && source, push && target].filter(Boolean);
  }

  isStopped(chain, fault, link) {
    const last = chain.at(-1);
    return last.ended <= this.step && !(last.read <= this.step) && last.faults.includes(fault) && linkOf(last) === link;
  }

  /** Whether an exchange has left a node without news for this reason, which isn't a fault. */
  isMiss(chain, reason, node, partner) {
    const [own, theirs] = [node, partner].map((id) =>
      chain.findLast(({ source, type }) => source === id && type !== "gossip_push"),
    );
    const incoming = chain.filter(({ target }) => target === node);
    if (!own || !theirs || !this.receiversOf(chain).includes(node)) return false;
    const { line } = chain.at(-1);
    if (incoming.some((message) => message.line === line && this.learned.includes(message))) return false;
    const offer = incoming.find(({ carries }) => carries);
    if (offer) return reason === "known" && offer.read <= this.step;
    // A partner can lose its disk before it's asked to push.
    const hadNews = this.lacks(own.senderHad, theirs.senderHad) && !own.requested?.includes(KEY);
    const { stored } = this.now;
    return {
      nothing: !hadNews,
      early: !hadNews && this.lacks(stored[node], stored[partner]),
      known: !this.lacks(stored[node], theirs.senderHad),
      skipped: theirs.senderHad !== own.senderHad && !own.requested?.includes(KEY),
    }[reason];
  }

  /** Return the message of gossip that has given a node what it stores now, if any. */
  sourceOf(node) {
    const last = this.learned.findLast(({ target, after }) => target === node && after === this.now.stored[node]);
    const isKept = last && this.steps.slice(last.read, this.step).every(({ stored }) => stored[node] === last.after);
    return isKept ? last : undefined;
  }
}

/** The verdict on one picture. */
export class Judge {
  /** @param {Truth} truth @param {boolean} isComplete whether the page knows the whole run, so nothing may be missing */
  constructor(truth, svg, caption, isComplete) {
    Object.assign(this, { truth, isComplete, verdicts: [] });
    const layers = new Map([...svg.children].map((layer) => [layer.getAttribute("class"), layer]));
    this.find = (layer, name) => withClass(layers.get(layer), [name]);
    this.cards = new Map(this.find("nodes", "node").map((card) => [card.dataset.node, card]));
    // stage_checks.js judges the arrows of repairs, hints, and moves.
    const exchanges = this.find("gossip", "exchange").filter(({ dataset }) => !dataset.cause);
    this.lines = exchanges.map(({ dataset: { path, trail, told }, classList }) => ({
      path,
      trail,
      told,
      isArch: classList.contains("arches"),
    }));
    this.tags = this.find("gossip-tags", "trail-tag").filter(({ dataset }) => dataset.exchange in truth.messages);
    this.checkMessages();
    this.checkLines();
    this.checkNodes();
    this.checkCaption(caption);
    this.checkRumor();
    if (isComplete && truth.isRoundDue) this.checkNothingIsMissing();
  }

  expect(holds, claim, text = "") {
    this.verdicts.push({ holds, claim, text });
  }

  expectClaim(place, text, claims) {
    const { claim = "an unknown text", holds } = claimIn(text, claims) ?? {};
    this.expect(holds, `${place}: ${claim}`, text);
  }

  /** The nodes that should have the key, or still do. */
  get replicas() {
    const { nodes, now } = this.truth;
    return nodes.filter((id) => this.cards.get(id).dataset.standing !== "aside" || now.replicas.includes(id));
  }

  checkMessages() {
    const { truth } = this;
    const drawn = new Map(this.find("moving", "message").map((element) => [element.dataset.message, element]));
    for (const message of truth.underWay) {
      const { id, type, source, target, senderHad, count, keys, carries, requested } = message;
      const isVisible = type !== "refusal" && this.cards.has(source) && this.cards.has(target);
      this.expect(drawn.has(id) === isVisible, "message: is drawn", id);
      if (!drawn.has(id)) continue;
      const question = truth.messages[message.answers];
      const isDigest = type === "gossip_digest";
      const isEmpty = type === "gossip_delta" && !count && !requested.length;
      this.expectClaim("message", drawn.get(id).getAttribute("aria-label").split(": ").at(-1), {
        "I have nothing|I don’t have x": () => isDigest && !senderHad,
        "I have V": (name) => isDigest && truth.names(name, senderHad),
        "want my V\\?": (name) => isDigest && !message.pull && truth.names(name, senderHad),
        "send my keys": () => isDigest && !message.call,
        "any news\\?": () => isDigest && (!this.isComplete || !count),
        hashes: () => type === "merkle_hashes",
        "C differs?|the same": (number = 0) => type === "merkle_differs" && count === +number,
        "nothing newer": () => isEmpty && !truth.lacks(question.senderHad, senderHad),
        "not needed": () => isEmpty,
        "send it": () => requested?.includes(KEY),
        "send other keys": () => requested?.length && !requested.includes(KEY),
        "send these keys": () => requested?.length >= 16,
        "key V": (key) => same(keys, [key]),
        "C records?": (number) => keys.length === +number && (!carries || count > 16 || !this.isComplete),
        V: (name) => truth.names(name, carries),
      });
    }
  }

  checkLines() {
    const { truth } = this;
    const newsOn = ({ path, trail }) => truth.news.find((news) => news.line === path && linkOf(news) === trail);
    for (const line of this.lines) {
      const { path, trail, told } = line;
      const links = truth.chainOf(path).map(linkOf);
      if (told) this.expect(newsOn(line)?.target === told, "arrow: has brought news", `${path} ${trail}`);
      else this.expect(links.includes(trail), "line: is an exchange", `${path} ${trail}`);
    }
    for (const tag of this.tags) {
      const { exchange, along } = tag.dataset;
      const line = this.lines.find(({ path, trail }) => path === exchange && trail === along);
      const claims = line.told ? this.arrowClaims(newsOn(line)) : this.missClaims(line);
      this.expectClaim("label", textOf(tag), claims);
    }
  }

  arrowClaims({ changed = [], carries = 0, before = 0, after = 0, call, source, target } = {}) {
    const { truth } = this;
    const brought = (name) => changed.includes(KEY) && truth.names(name, carries);
    const isGone = truth.states[before].writes.every((write) => !truth.states[after].writes.includes(write));
    const replaced = (name, older) => brought(name) && truth.names(older, before) && isGone;
    const isCaller = (node, end) => node === end && truth.messages[call].source === node;
    return {
      "brought (another key|C other keys)|C records?": (count = 1) => changed.length === +count && before === after,
      "N asked: V replaced V": (node, name, older) => isCaller(node, target) && replaced(name, older),
      "N called: V replaced V": (node, name, older) => isCaller(node, source) && replaced(name, older),
      "N asked, got V": (node, name) => isCaller(node, target) && brought(name),
      "N called with V": (node, name) => isCaller(node, source) && brought(name),
      "(brought )?V": brought,
    };
  }

  missClaims({ path, trail }) {
    const { truth } = this;
    const chain = truth.chainOf(path);
    const [from, to] = trail.split(">");
    return {
      "stopped by the cut|cut off": () => truth.isStopped(chain, "cut", trail),
      "(message )?lost": () => truth.isStopped(chain, "lost", trail),
      "(N was )?down": (node = to) => truth.isStopped(chain, "down", `${from}>${node}`),
      "(N was )?frozen": (node = to) => truth.isStopped(chain, "frozen", `${from}>${node}`),
      "N had nothing newer|no news": (partner = to) => truth.isMiss(chain, "nothing", from, partner),
      "N didn’t have it yet|too early": (partner = to) => truth.isMiss(chain, "early", from, partner),
      "N no longer needed it|not needed": (node = from) => truth.isMiss(chain, "known", node, to),
      "key not compared|skipped": () => truth.isMiss(chain, "skipped", from, to),
    };
  }

  checkNodes() {
    const { truth } = this;
    for (const [node, card] of this.cards) {
      const offers = truth.underWay.filter(({ source, carries }) => source === node && carries);
      const open = truth.round.filter((message) => truth.underWay.includes(message));
      const calls = open.map(({ call }) => truth.messages[call]).filter(({ source }) => source === node);
      const beats = (name, older) => (offer) => {
        const { senderHad } = truth.messages[offer.answers] ?? { senderHad: 0 };
        return (
          truth.names(name, offer.carries) && truth.names(older, senderHad) && truth.lacks(senderHad, offer.carries)
        );
      };
      const claims = {
        "(got it )?from N": (source) => truth.sourceOf(node)?.source === source,
        "V (beats|>) V": (name, older) => offers.some(beats(name, older)) || truth.hasKept(node, name, older),
        "(tells|to) N": (other) => offers.some(({ target }) => target === other),
        "asks all": () => calls.some(({ isCatchUp }) => isCatchUp),
        "(asks|calls) NS": (peers) => are(peers, distinct(calls.map(({ target }) => target))),
        "didn’t ask": () => truth.calls.every(({ source }) => source !== node),
        "not called": () => !this.isReceiver(node),
        "behind|old": () => truth.isBehind(node),
      };
      for (const pill of withClass(card, ["informed", "asking", "behind"]).filter(isOfGossip))
        for (const text of textOf(pill).split(/(?<=^behind), /)) this.expectClaim("node", text, claims);
    }
  }

  isReceiver(node) {
    return this.truth.chains.some((chain) => this.truth.receiversOf(chain).includes(node));
  }

  joinsNeighbors({ trail }) {
    const [first, second] = trail.split(">").map((id) => [...this.cards.keys()].indexOf(id));
    return Math.abs(first - second) === 1;
  }

  checkNothingIsMissing() {
    const { truth, lines } = this;
    const isOnStage = ({ source, target }) => this.cards.has(source) && this.cards.has(target);
    for (const news of truth.learned.filter((message) => truth.round.includes(message) && isOnStage(message))) {
      const hasArrow = lines.some(({ trail, told }) => told && trail === linkOf(news));
      this.expect(hasArrow, "complete: a learner has its arrow", `${news.id} ${linkOf(news)}`);
    }
    // A rumor only says how far it has spread.
    if (truth.isRunning || truth.nodes.length >= RUMOR_NODES) return;
    for (const node of this.replicas.filter((id) => truth.isBehind(id))) {
      const card = this.cards.get(node);
      const ownLines = lines.filter(({ path }) => truth.receiversOf(truth.chainOf(path)).includes(node));
      const hasLabel = ({ path }) => this.tags.some(({ dataset }) => dataset.exchange === path);
      const own = truth.chains.filter((chain) => truth.receiversOf(chain).includes(node)).flat();
      const hasReason =
        card.dataset.status !== "up" ||
        /didn’t ask|not called|coordinator/.test(card.getAttribute("aria-label")) ||
        own.some((message) => truth.underWay.includes(message) || !isOnStage(message)) ||
        ownLines.some(hasLabel);
      const mayLackRoom = (line) => line.isArch || (lines.length > SHORT_LABELED_MAX && this.joinsNeighbors(line));
      const isCrowded = lines.length > LABELED_MAX || ownLines.every(mayLackRoom);
      if (!hasReason && isCrowded)
        this.expect(ownLines.length, "complete: a crowded node that's behind has its line", node);
      else this.expect(hasReason, "complete: a node that's behind has its reason", node);
    }
  }

  checkCaption(caption) {
    const { truth } = this;
    const [headline, detail] = [".headline", ".detail"].map((part) => textOf(caption.querySelector(part)));
    const [rules, results] = [this.ruleClaims(), this.resultClaims()];
    const sentences = [...headline.split(". "), ...detail.replace(`Key ${KEY}: `, "").split(/\.(?: |$)/)];
    const [isRule, isResult] = [rules, results].map((claims) => claimIn(sentences[0], claims) !== null);
    if (this.isComplete && truth.isUndisturbed && truth.isRoundDue)
      this.expect(truth.isRunning ? isRule : isResult, "complete: first the rule, then the result", headline);
    if (!isRule && !isResult && headline !== "The nodes gossip") return;

    const claims = { "The nodes gossip": () => truth.sent.length, ...rules, ...results, ...this.detailClaims(isRule) };
    for (const sentence of sentences.filter(Boolean).flatMap((text) => text.match(/n\d+ updated n\d+/g) ?? text))
      this.expectClaim("caption", sentence, claims);
  }

  /** The first steps of the rounds since the key was last written. */
  get startsSinceWrite() {
    const { steps, step, starts } = this.truth;
    const write = steps.findLastIndex(({ command }, i) => i <= step && command?.key === KEY && command.type !== "read");
    return starts.filter((start) => start > write);
  }

  isNumber(number) {
    return +number === this.startsSinceWrite.length;
  }

  ruleClaims() {
    const { truth } = this;
    const first = truth.calls.filter(({ sent, start }) => sent === start);
    const callers = distinct(first.map(({ source }) => source));
    const peersOf = (node) => distinct(first.filter(({ source }) => source === node).map(({ target }) => target));
    const eachCalls = (count = 1) => truth.runningAt(truth.step).every((node) => peersOf(node).length === +count);
    return {
      "Round C": (number) => this.isNumber(number),
      "Each node asks (another|C others): anything newer\\?": eachCalls,
      "Each node calls (another at random|C others)": eachCalls,
      "NS (asks?: anything newer\\?|starts? to gossip)": (nodes) => are(nodes, callers),
      "NS (is|are) back, and asks? the others what (it|they) missed": (nodes) =>
        are(nodes, callers) && first.every(({ isCatchUp }) => isCatchUp),
    };
  }

  resultClaims() {
    const { truth, replicas } = this;
    const behind = replicas.filter((node) => truth.isBehind(node));
    const fresh = replicas.filter((node) => !truth.isBehind(node));
    const isNewest = (name) => truth.names(name, truth.now.stored[fresh[0]]);
    const inRound = (message) => truth.round.includes(message);
    /** Whether a text has all the nodes that it must have, and only those that it may have. */
    const isBetween = (text, must, may) => {
      if (/^\d/.test(text))
        return parseInt(text, 10) >= distinct(must).length && parseInt(text, 10) <= distinct(may).length;
      const named = text.match(/n\d+/g);
      return must.every((id) => named.includes(id)) && named.every((id) => may.includes(id));
    };
    const targets = (messages) => messages.map(({ target }) => target).filter((id) => this.cards.has(id));
    // Other gossip may bring news while a round is on the stage.
    const isRecent = ({ read }) => truth.timeOf(read) >= (truth.timeOf(truth.start) ?? 0);
    const sources = fresh.flatMap((node) => truth.sourceOf(node) ?? []);
    const caughtUp = (text) => isBetween(text, targets(sources.filter(inRound)), targets(sources.filter(isRecent)));
    const isCutOff = (node) =>
      truth.chains.some((chain) => truth.receiversOf(chain).includes(node) && chain.at(-1).faults?.includes("cut"));
    const knowsRound = this.isComplete && truth.isRoundDue;
    const due = knowsRound ? truth.news.filter(inRound) : [];
    const brought = (text) => isBetween(text, targets(due), targets(truth.news.filter(isRecent)));
    const changedNothing = !targets(truth.news.filter(inRound)).length && !truth.isRunning;
    const isCatchUp = truth.calls.length > 0 && truth.calls.every((call) => call.isCatchUp);
    // A node can restart during a round, which then still brings news to others.
    const haveOnlyCaughtUp = (text) =>
      isCatchUp && (text.match(/n\d+/g) ?? []).every((node) => truth.calls.some(({ source }) => source === node));
    return {
      "NS caught up to V": (nodes, name) => caughtUp(nodes) && isNewest(name) && !behind.length,
      "NS caught up, but NS (is|are) still behind": (nodes, others) => caughtUp(nodes) && are(others, behind),
      "NS (is|are) still behind after this round": (nodes) => are(nodes, behind) && !sources.some(inRound),
      "The cut kept NS behind": (nodes) => are(nodes, behind) && behind.every(isCutOff),
      "After round C, C of C nodes (has|have) V": (number, count, total, name) =>
        this.isNumber(number) && +count === fresh.length && +total === replicas.length && isNewest(name),
      "After round C, all C nodes have V": (number, count, name) =>
        this.isNumber(number) && +count === fresh.length && !behind.length && isNewest(name),
      "Gossip brought NS newer records": (nodes) => brought(nodes) && !(knowsRound && haveOnlyCaughtUp(nodes)),
      "NS (is|are) back, and (has|have) pulled newer records": (nodes) => brought(nodes) && isCatchUp,
      "NS (has|have) C siblings now": (nodes, count) => {
        const hasThem = (node) => truth.states[truth.now.stored[node] ?? 0].writes.length === +count;
        return isBetween(nodes, [], targets(truth.news.filter(isRecent)).filter(hasThem));
      },
      "This gossip round changed nothing": () => changedNothing && !(truth.isRoundDue && isCatchUp),
      "The catch-up after the restart found nothing new": () => changedNothing && isCatchUp,
    };
  }

  detailClaims(isRule) {
    const { truth, replicas } = this;
    const { chains, now } = truth;
    const behind = replicas.filter((node) => truth.isBehind(node));
    const stopped = (fault) => (source, target) =>
      chains.some((chain) => truth.isStopped(chain, fault, `${source}>${target}`));
    const missed = (reason) => (node, partner) => chains.some((chain) => truth.isMiss(chain, reason, node, partner));
    const asked = (reason) => (node, partner) =>
      missed(reason)(node, partner) && truth.calls.some((call) => linkOf(call) === `${node}>${partner}`);
    const modeOf = (chain) => {
      const [first, second] = truth.receiversOf(chain);
      if (second) return "push_pull";
      return first === chain[0].source ? "pull" : "push";
    };
    const runs = (mode) => () => (isRule ? chains.every((chain) => modeOf(chain) === mode) : now.mode === mode);
    const useful = distinct(truth.learned.filter((news) => truth.round.includes(news)).map(({ call }) => call));
    return {
      "Only the node that asks can learn something": runs("pull"),
      "Any node with a newer version sends that back": runs("pull"),
      "Only the node that gets the call can learn something": runs("push"),
      "They compare versions, and whichever has the newer one passes it on": runs("push_pull"),
      "They compare hashes first": () => truth.calls.every(({ type }) => type === "merkle_hashes"),
      "Calls that brought news: C of C": (count, total) => +count === useful.length && +total === truth.calls.length,
      "N got it from N": (node, source) => truth.sourceOf(node)?.source === source && !truth.isBehind(node),
      "N only got V from N": (node, name, source) =>
        truth.isBehind(node) &&
        truth.sourceOf(node)?.source === source &&
        truth.names(name, truth.sourceOf(node).carries),
      "N updated N": (source, target) => truth.news.some((news) => linkOf(news) === `${source}>${target}`),
      "N is down, so it can’t catch up": (node) => now.down.includes(node) && truth.isBehind(node),
      "N is frozen, so it can’t catch up": (node) => now.frozen.includes(node) && truth.isBehind(node),
      "N is waiting for a held message": (node) =>
        !truth.isRunning && truth.underWay.some(({ source, target }) => source === node || target === node),
      "No one called N": (node) => !this.isReceiver(node),
      "N didn’t ask": (node) => truth.calls.every(({ source }) => source !== node),
      "The cut stopped N’s message to N": stopped("cut"),
      "N’s message to N was lost": stopped("lost"),
      "N’s message found N down": stopped("down"),
      "N’s message found N frozen": stopped("frozen"),
      "N talked to N, which had nothing newer": missed("nothing"),
      "N asked N, which had nothing newer": asked("nothing"),
      "N talked to N before N had it": missed("early"),
      "N asked N before N had it": asked("early"),
      "N’s value was no news to N": (partner, node) => missed("known")(node, partner),
      "N and N didn’t compare this key": missed("skipped"),
      "NS (is|are) still behind": (nodes) => are(nodes, behind),
      "No node is behind|All replicas agree": () => !behind.length,
      "NS (isn’t a replica|aren’t replicas), and only (has an old copy|have old copies)": (text) =>
        (text.match(/n\d+/g) ?? []).every((node) => now.stored[node] && !now.replicas.includes(node)),
      "The replicas still differ": () => behind.length,
      "NS (is|are) no longer (a replica|replicas), so (it has|they have) dropped (its copy|their copies)": (text) =>
        (text.match(/n\d+/g) ?? []).every((node) => !now.stored[node] && !now.replicas.includes(node)),
      "NS (has|have) dropped the keys that belong to other replicas now": () =>
        now.replicas.length < truth.nodes.length,
      "There was no one to ask": () => truth.runningAt(truth.step).length < 2,
      // caption_property.test.js checks the sentences about ties.
      "With equal versions.*": () => true,
    };
  }

  checkRumor() {
    const { truth, replicas } = this;
    const curve = this.find("rumor", "count").map(textOf).map(Number);
    const writesAt = (step, node) => truth.states[truth.steps[step].stored[node] ?? 0].writes;
    const hasValue = replicas.some((node) => truth.now.stored[node]);
    const isPlain = truth.settings.strategy === "client" && !this.find("cuts", "cut-line").length;
    const isIdle = this.find("clients", "client").every(({ dataset }) => dataset.outcome !== "pending");
    if (this.isComplete && truth.isUndisturbed && isPlain && isIdle && hasValue)
      this.expect(curve.length > 0 === truth.nodes.length >= RUMOR_NODES, "complete: a rumor has its curve");
    if (!curve.length) return;

    const starts = this.startsSinceWrite;
    const branches = this.find("rumor", "branch").flatMap(({ dataset }) => dataset.branch ?? []);
    const inRounds = starts.flatMap((start) => truth.roundFrom(start));
    const has = (state, write) => truth.states[state].writes.includes(write);
    const fitsCurve = (write) => {
      const count = (step) => replicas.filter((node) => writesAt(step, node).includes(write)).length;
      // A wipe restarts a node, so it can begin a round.
      const counts = [...starts, truth.step].map(count);
      // Once all nodes know, more rounds add nothing.
      while (counts.at(-1) === replicas.length && counts.at(-2) === replicas.length) counts.pop();
      return counts.slice(-CURVE_ROUNDS - 1).join() === curve.join();
    };
    const fitsTree = (write) => {
      const told = truth.learned.filter(({ before, after }) => !has(before, write) && has(after, write));
      const isFirst = ({ target, read }) =>
        truth.steps.every((_, i) => i >= read || !writesAt(i, target).includes(write));
      const due = told.filter((news) => inRounds.includes(news) && isFirst(news)).map(linkOf);
      return branches.every((link) => told.map(linkOf).includes(link)) && due.every((link) => branches.includes(link));
    };
    // With vectors, several writes are the newest.
    const fitting = truth.now.newest.filter(fitsCurve);
    this.expect(fitting.length, "rumor: the curve", curve.join());
    this.expect(!fitting.length || fitting.some(fitsTree), "rumor: the tree", branches.join());
  }
}
