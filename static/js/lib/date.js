/** Return the date in ms since 1970. It's for labels and stored work: nothing in a run may depend on it. */
export const date_ms = () => Date.now();
