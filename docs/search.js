// The theme's search needs every word, and only matches the start of a word. So "how do I export grades" would miss a
// section that says "download the gradebook". This drops the filler words, cuts off endings, and adds the words that
// the docs use. If no section has every word, it settles for some of them.
{
  const FILLERS = new Set(
    `a an and are be can could do does for from how i in is it me mean my of on or per should the
    there this to vs was what when where which why will with you your`.split(/\s+/),
  );

  // What readers type, and what to search for instead. Repeat a word on the right if the docs use it, but only then:
  // a word that isn't in the docs counts as a typo.
  const SYNONYMS = [
    ["create new make", "creat start make add new"],
    ["remove kick ban erase", "remov delet"],
    ["disable", "off"],
    ["enable", "enabl turn"],
    ["export download", "export download"],
    ["assign", "give assign"],
    ["submit submission", "submit hand"],
    ["custom", "own"],
    ["lost lose forgot", "lost lose forgot"],
    ["kill", "crash"],
    ["mobile tablet", "phone tablet"],
    ["theme", "theme color dark"],
    ["duration", "duration long minute"],
    ["grade mark", "grade point mark"],
    ["pupil participant", "student"],
    ["instructor professor lecturer", "teacher"],
    ["lms", "moodle"],
    ["curriculum", "syllabus"],
    ["theorem", "cap theorem"],
    ["login", "login sign"],
    ["signup register registration", "regist"],
    ["https ssl tls", "https tls"],
    ["smtp mail", "email"],
    ["airgap airgapped gapped air", "internet offline"],
    ["system", "system hardware"],
    ["update", "updat upgrad"],
    ["config configuration option", "config setting option"],
    ["k8s helm", "kubernetes"],
    ["cli", "command"],
    ["downgrade rollback", "roll"],
    ["rewind", "rewind undo"],
    ["ios iphone ipad", "safari"],
    ["swap", "set"],
    ["election", "elect"],
    ["autograde", "gradebook"],
    ["quorum quorums", "quorum quorums"],
    ["image photo", "imag picture"],
    ["datacenter", "datacenter center"],
    ["telemetry analytics", "tracking"],
  ].map((row) => row.map((words) => words.split(" ")));

  // These only match as whole words. Otherwise, "quorum" would find every "Quorumscope", and "rest" every "restart".
  const WHOLE = new Set(["quorum", "quorums", "rest", "cap", "exam", "https", "windows", "w", "r", "n"]);

  // A stem keeps at least four letters, because shorter ones match too many words.
  const stem = (word) =>
    WHOLE.has(word) ? word : word.replace(/(?<=\p{L}{4})(ility|ation|ing|ies|ed|es|e|y|(?<![si])s)$/u, "");

  const operator = (operator, operands) => ({ type: "operator", data: { operator, operands } });

  const term = (word) => {
    const value = WHOLE.has(word) ? word : { type: "prefix", data: word };
    // The range says how many letters to highlight.
    return { type: "value", data: { field: "*", value, range: { start: 0, end: word.length } } };
  };

  /** Return a tree like the one that the search parses from a word, but with its alternatives. */
  const alternatives = (word) => {
    const found = SYNONYMS.find(([typed]) => typed.map(stem).includes(stem(word)));
    return operator("or", (found?.[1] ?? [stem(word)]).map(term));
  };

  // Zensical has no setting for this, so change the query on its way to the search's worker. Its version is exact.
  const [QUERY, RESULT] = [2, 3];
  const send = Worker.prototype.postMessage;
  // For each query that the worker hasn't answered yet, what to ask if it finds nothing.
  const retries = [];

  function retry({ data: answer }) {
    if (answer.type !== RESULT) return;
    const message = retries.shift();
    if (message && !retries.length && !answer.data.items.length) this.postMessage(message);
  }

  Worker.prototype.postMessage = function (message, ...rest) {
    if (message?.type !== QUERY) return send.call(this, message, ...rest);
    const { input } = message.data;
    const typed = (typeof input === "string" && input.toLowerCase().match(/[\p{L}\d']+(\.\d+)*/gu)) || [];
    const words = typed.filter((word) => !FILLERS.has(word)).map(alternatives);
    const joined = (by) => ({ ...message, data: { ...message.data, input: operator(by, words) } });
    retries.push(words.length > 1 ? joined("or") : null);
    this.addEventListener("message", retry);
    send.call(this, words.length ? joined("and") : message);
  };
}
