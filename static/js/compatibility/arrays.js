/** The methods of arrays that Firefox 114 lacks. A library for these would add thousands of files to each setup. */

/** @type {Record<string, (this: any[], ...rest: any[]) => any[]>} */
const METHODS = {
  toReversed() {
    return [...this].reverse();
  },
  toSorted(compare) {
    return [...this].sort(compare);
  },
  with(index, value) {
    if (index >= this.length || index < -this.length) throw new RangeError(`Invalid index: ${index}`);
    const copy = [...this];
    copy.splice(index, 1, value);
    return copy;
  },
};

for (const [name, value] of Object.entries(METHODS)) {
  if (name in Array.prototype) continue;
  Object.defineProperty(Array.prototype, name, { value, writable: true, configurable: true });
}
