/** What the oldest supported browsers lack. Only they load this (detect.js), before the page's own script. */
import "polyfills";
import "./arrays.js";
import { polyfillHas } from "./has.js";

/** Before 119, Firefox has no properties for these attributes. */
const ARIA = "Busy Checked Current Disabled Expanded Hidden Label Pressed Selected".split(" ");

for (const name of ARIA.filter((each) => !(`aria${each}` in Element.prototype))) {
  const attribute = `aria-${name.toLowerCase()}`;
  Object.defineProperty(Element.prototype, `aria${name}`, {
    get() {
      return this.getAttribute(attribute);
    },
    set(value) {
      if (value === null) this.removeAttribute(attribute);
      else this.setAttribute(attribute, value);
    },
  });
}

// Browsers that know this attribute have already replaced these templates.
for (const template of document.querySelectorAll("template")) {
  if (!template.hasAttribute("shadowrootmode")) continue;
  template.parentElement?.attachShadow({ mode: "open" }).append(template.content);
  template.remove();
}

if (!CSS.supports("selector(:has(a))")) polyfillHas();
