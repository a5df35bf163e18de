/** The parts of lit-html that tools/install/vendor.py bundles into one module. */
declare module "lit" {
  export * from "lit-html";
  export * from "lit-html/directive.js";
  export * from "lit-html/directives/guard.js";
  export * from "lit-html/directives/keyed.js";
  export * from "lit-html/directives/live.js";
  export * from "lit-html/directives/repeat.js";
}
