/**
 * Links to challenges. What people make is in the fragment, so the server stores nothing:
 *
 *     challenges/SLUG           a built-in challenge
 *     challenges#custom=DATA    a teacher's challenge
 *     challenges#make=DATA      the form that makes a challenge from this cluster
 *
 * With `solution=DATA` in its fragment, a challenge shows someone's faults or settings.
 *
 * DATA is JSON in Base64, so that a link doesn't give its solution away at a glance.
 *
 * @import { Challenge, Solution } from "./model.js"
 */
import { fromBase64, toBase64 } from "../lib/base64.js";
import { currentPath, urlOf } from "../lib/urls.js";
import { bestScoreOf } from "./model.js";

/** The most faults that a teacher's challenge can need. */
export const FAULTS_MAX = 6;

export const listLink = () => urlOf("course?q=challenges");

/** @param {Challenge} challenge @param {Solution} [solution] */
export function challengeLink(challenge, solution) {
  const path = challenge.slug ? `challenges/${challenge.slug}` : `challenges#custom=${encode(challenge)}`;
  if (!solution) return urlOf(path);
  const separator = challenge.slug ? "#" : "&";
  return urlOf(`${path}${separator}solution=${encode(solution)}`);
}

/** @param {object} cluster its settings, and `nodes` */
export function makerLink(cluster) {
  return urlOf(`challenges#make=${encode(cluster)}`);
}

/**
 * Read a link, by default this page's. Throws if it's damaged, or names no known challenge. The server checks the rest.
 * @param {Challenge[]} builtIn @param {string} [fragment]
 * @returns {{ challenge?: Challenge, solution?: Solution, cluster?: Record<string, any> }}
 */
export function readLink(builtIn, fragment = location.hash.slice(1)) {
  const slugInPath = currentPath().match(/^challenges\/(.+)/)?.[1];
  const { custom, solution, make } = Object.fromEntries(new URLSearchParams(fragment));
  if (make) return { cluster: decode(make) };
  if (!slugInPath && !custom) return {};
  const challenge = custom
    ? { ...decode(custom), kind: "break", slug: "" }
    : builtIn.find(({ slug }) => slug === slugInPath);
  if (!challenge) throw new Error(`unknown challenge: ${slugInPath}`);
  const best = bestScoreOf(challenge);
  if (custom && !(Number.isInteger(best) && best >= 0 && best <= FAULTS_MAX)) throw new Error("invalid solution");
  return { challenge, solution: solution && decode(solution) };
}

/** @param {object} value */
function encode(value) {
  const bytes = new TextEncoder().encode(JSON.stringify(value));
  return encodeURIComponent(toBase64(bytes));
}

/** @param {string} text */
function decode(text) {
  return JSON.parse(new TextDecoder().decode(fromBase64(text)));
}
