/** Importing this changes happy-dom: it corrects one thing, and makes attributes cheaper. */
import { Attr, PropertySymbol, SVGElement } from "happy-dom";
import NodeFactory from "happy-dom/lib/nodes/NodeFactory.js";

// Browsers let a script assign a text to the `style` of any element. happy-dom only allows that in HTML.
Object.defineProperty(SVGElement.prototype, "style", {
  set(text) {
    this.style.cssText = text;
  },
});

const NO_CHILDREN = Object.freeze([]);

/** An attribute without the caches and listeners of a node, which take a dozen maps. */
function PlainAttr(document) {
  this[PropertySymbol.ownerDocument] = document;
  this[PropertySymbol.nodeType] = Attr.ATTRIBUTE_NODE;
  this[PropertySymbol.ownerElement] = null;
  this[PropertySymbol.namespaceURI] = null;
  this[PropertySymbol.prefix] = null;
  this[PropertySymbol.name] = null;
  this[PropertySymbol.localName] = null;
  this[PropertySymbol.value] = null;
  this[PropertySymbol.nodeArray] = NO_CHILDREN;
}
PlainAttr.prototype = Attr.prototype;

const createNode = NodeFactory.createNode.bind(NodeFactory);
NodeFactory.createNode = (document, type, ...more) =>
  type.name === "Attr" ? new PlainAttr(document) : createNode(document, type, ...more);
