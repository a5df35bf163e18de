/**
 * Points, boxes, and curves. Pure.
 *
 * @typedef {{ x: number, y: number }} Point
 * @typedef {{ x: number, y: number, width: number, height: number }} Box
 * @typedef {[Point, Point, Point, Point]} Curve a cubic Bézier curve
 */

/** Return the middle of a box. @param {Box} box @returns {Point} */
export const center = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });

/**
 * Return a point of a curve's polar form (its blossom). With one parameter, that's the point on the curve.
 * @param {Curve} curve @param {number} a from 0 to 1 @returns {Point}
 */
export function blossom([p, q, r, s], a, b = a, c = a) {
  const [u, v, w] = [1 - a, 1 - b, 1 - c];
  // The weights of the four control points.
  const first = u * v * w;
  const second = a * v * w + u * b * w + u * v * c;
  const third = a * b * w + a * v * c + u * b * c;
  const last = a * b * c;
  return {
    x: first * p.x + second * q.x + third * r.x + last * s.x,
    y: first * p.y + second * q.y + third * r.y + last * s.y,
  };
}

/** Return a point of an ellipse around the origin. @param {number} degrees clockwise from the top @param {number} radiusX */
export function onEllipse(degrees, radiusX, radiusY = radiusX) {
  const angle = (degrees * Math.PI) / 180;
  return { x: radiusX * Math.sin(angle), y: -radiusY * Math.cos(angle) };
}

/** @param {Point} point */
export const xy = ({ x, y }) => `${Math.round(x * 100) / 100} ${Math.round(y * 100) / 100}`;

/**
 * Return the SVG commands that begin a clockwise outline with its top edge and both corners.
 * @param {number} left @param {number} right @param {number} top @param {number} radius
 */
export const roundedTop = (left, right, top, radius) =>
  `M${left} ${top + radius}q0 ${-radius} ${radius} ${-radius}H${right - radius}q${radius} 0 ${radius} ${radius}`;

/**
 * Return the SVG commands that continue a clockwise outline down its right side, and along its bottom edge.
 * @param {number} left @param {number} bottom @param {number} radius
 */
export const roundedBottom = (left, bottom, radius) =>
  `V${bottom - radius}q0 ${radius} ${-radius} ${radius}H${left + radius}q${-radius} 0 ${-radius} ${-radius}`;

/** Return true if two boxes overlap. @param {Box} a @param {Box} b */
export function overlaps(a, b) {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}

/** @param {Point} a @param {Point} b */
export function distance(a, b) {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

/** Return true if two line segments cross. @param {Point} a @param {Point} b @param {Point} c @param {Point} d */
export function cross(a, b, c, d) {
  // The sign of the cross product tells on which side of the line through p and q the point r is.
  const isRightOf = (/** @type {Point} */ p, /** @type {Point} */ q, /** @type {Point} */ r) =>
    (q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x) > 0;
  return isRightOf(a, b, c) !== isRightOf(a, b, d) && isRightOf(c, d, a) !== isRightOf(c, d, b);
}

/** @param {number[]} numbers */
export const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/** @param {number} value @param {number} low @param {number} high */
export function clamp(value, low, high) {
  return Math.max(low, Math.min(high, value));
}
