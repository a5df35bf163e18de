/** A run in three data centers, in which Ada writes in Virginia, and Ben reads in Tokyo. */

export const write = (value, more = {}) => ({ type: "write", client: "A", key: "x", value, ...more });
export const read = (more = {}) => ({ type: "read", client: "B", key: "x", ...more });
const place = (name, first, clients) => ({ name, n: 3, racks: [[0, 1, 2].map((i) => `n${first + i}`)], clients });
const SETTINGS = {
  type: "configure",
  strategy: "cassandra",
  datacenters: [place("Virginia", 1, ["A"]), place("Frankfurt", 4, []), place("Tokyo", 7, ["B"])],
  write_level: "LOCAL_QUORUM",
  read_level: "LOCAL_QUORUM",
  versions: "counter",
  timeout_us: 20_000,
  far_us: 6000,
  latency: "EVEN",
};
const script = [
  [0, write("apple")],
  [16_000, write("plum")],
  [20_500, read()],
  [26_000, read()],
].map(([at_us, command]) => ({ at_us, command }));
export const START = {
  scenario: JSON.stringify({ name: "places", title: "", claim: "", nodes: 9, settings: SETTINGS, script }),
  seed: 1,
};
