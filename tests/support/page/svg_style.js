/** Browsers let a script assign a text to the `style` of any element. happy-dom only allows that in HTML. */
import { SVGElement } from "happy-dom";

Object.defineProperty(SVGElement.prototype, "style", {
  set(text) {
    this.style.cssText = text;
  },
});
