/** The parts of CodeMirror that tools/install/vendor.py bundles into one module. */
declare module "codemirror" {
  export * from "@codemirror/commands";
  export * from "@codemirror/lang-python";
  export * from "@codemirror/language";
  export * from "@codemirror/state";
  export * from "@codemirror/view";
  export * from "@lezer/highlight";
}
