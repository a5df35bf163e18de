/** List the features that scripts use, by their paths in MDN's data. TypeScript knows whose member each name is. */
import { SyntaxKind } from "typescript/ast";
import { API } from "typescript/sync";
import { lacking, partsOf, scriptFeatures } from "./features.js";
import { featuresOfSheet } from "./styles.js";

const PATHS = scriptFeatures();
const isNewer = (path) => lacking(path).length > 0;
const TYPESCRIPT_LIBRARY = /\/lib\.[\w.]+\.d\.ts$/;
const GLOBAL = /^(api|api\.Window|javascript\.builtins)\.\w+$/;

/**
 * @param {string} config the path of a tsconfig.json
 * @returns {Generator<{ file: string, line: number, path: string }>}
 */
export function* featuresOfScripts(config) {
  const api = new API();
  const [{ program, checker, parsedCommandLine }] = api.createSnapshot({ openProjects: [config] }).getProjects();
  for (const file of parsedCommandLine.fileNames.filter((name) => name.endsWith(".js"))) {
    const source = program.getSourceFile(file);
    const nodes = [source];
    // The list grows while children are found.
    for (const node of nodes) node.forEachChild((child) => void nodes.push(child));

    const names = nodes.filter((node) => node.kind === SyntaxKind.Identifier && candidatesFor(node).some(isNewer));
    // Each question to TypeScript is slow, so this is one for the whole file.
    const symbols = checker.getSymbolAtLocation(names);
    const found = [
      ...names.map((node, index) => [node, featuresOfName(node, symbols[index], checker)]),
      ...nodes.filter(isCall).map((node) => [node, featuresOfCall(node)]),
      ...nodes.filter(hasModifiers).map((node) => [node, ["javascript.regular_expressions.modifier"]]),
    ];
    for (const [node, paths] of found) {
      for (const path of paths.filter(isNewer))
        yield { file, line: source.text.slice(0, node.end).split("\n").length, path };
    }
  }
  api.close();
}

const isCall = ({ kind }) => kind === SyntaxKind.CallExpression || kind === SyntaxKind.NewExpression;
/** Such as `/(?i:a)b/`, which esbuild doesn't notice. */
const hasModifiers = (node) =>
  node.kind === SyntaxKind.RegularExpressionLiteral && /(?<!\\)\(\?[ims-]+:/.test(node.text);
const isMember = (node) => node.parent.kind === SyntaxKind.PropertyAccessExpression && node.parent.name === node;
const isDestructured = (node) =>
  node.parent.parent.kind === SyntaxKind.ObjectBindingPattern &&
  (node.parent.propertyName ?? node.parent.name) === node;
const isGlobalName = (name) => PATHS.get(name)?.some((path) => GLOBAL.test(path));

const withHyphens = (name) => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** Return the features that a name might stand for. */
function candidatesFor(node) {
  if (isMember(node) && node.parent.expression.name?.text === "style")
    return [`css.properties.${withHyphens(node.text)}`];
  const named = PATHS.get(node.text) ?? PATHS.get(node.text.replace(/^on(\w+)$/, "$1_event"));
  if (!named) return [];
  if (isMember(node) || isDestructured(node)) return named;
  const isDeclared = node.parent.name === node;
  return isDeclared ? [] : named.filter((path) => GLOBAL.test(path));
}

function featuresOfName(node, symbolOfName, checker) {
  const { parent } = node;
  const candidates = candidatesFor(node);
  if (candidates[0].startsWith("css.")) return candidates;
  const symbol = isDestructured(node)
    ? checker.getPropertyOfType(checker.getTypeAtLocation(parent.parent), node.text)
    : symbolOfName;
  const declarations = symbol?.declarations ?? [];
  const isOurs = declarations.some(({ path }) => !TYPESCRIPT_LIBRARY.test(path));
  // Such as a member of `dataset`.
  const isKey = symbol?.name.endsWith("index") && symbol.name !== node.text;
  if (isOurs || isKey) return [];

  const receiver = isMember(node) ? parent.expression : undefined;
  const ownedBy = (owner) => candidates.filter((path) => path.split(".").at(-2) === owner);
  // A class may have a static member and one for its instances with the same name. MDN lists the static one last.
  if (ownedBy(receiver?.text).length > 0) return ownedBy(receiver.text).slice(-1);

  const isKnown = declarations.length > 0;
  const type = isKnown
    ? symbol.getParent()?.name
    : receiver && checker.typeToString(checker.getTypeAtLocation(receiver));
  const owner = type?.match(/^\w*(Iterator)|^(?:Readonly)?(\w+)/)?.findLast(Boolean);
  const members = ownedBy(owner).filter((path) => !path.endsWith("_static"));
  if (members.length > 0) return members;

  // A member that TypeScript doesn't know is probably data, unless it's called, or belongs to a built-in.
  const isCalled = isCall(parent.parent) && parent.parent.expression === parent;
  const mayBeFeature = isKnown || (receiver ? isCalled || isGlobalName(receiver.text) : !isDestructured(node));
  return mayBeFeature ? ifAllAreNewer(candidates) : [];
}

/** If it's unclear which of these features is meant, it only counts if that makes no difference. */
const ifAllAreNewer = (paths) => (paths.every(isNewer) ? paths.slice(0, 1) : []);

/** The events, attributes, selectors, and options in the arguments. */
function featuresOfCall({ expression, arguments: values = [] }) {
  const name = expression.name?.text ?? expression.text;
  const text = values[0]?.kind === SyntaxKind.StringLiteral ? values[0].text : "";
  if (name === "addEventListener" && text) return ifAllAreNewer(PATHS.get(`${text}_event`) ?? []);
  if (name === "setAttribute" || name === "toggleAttribute") return [`html.global_attributes.${text}`];
  if (name === "createElement") return [`html.elements.${text}`];
  if (name === "matchMedia") return featuresOfSheet(`@media ${text} {}`);
  if (name === "RegExp" && values[1]?.text?.includes("v")) return ["javascript.builtins.RegExp.unicodeSets"];
  if (name === "setProperty") return [`css.properties.${text}`];
  if (/^(querySelector|querySelectorAll|closest|matches)$/.test(name)) return featuresOfSheet(`${text} {}`);

  const options = [...values].flatMap((value) => [...(value.properties ?? [])]).map((option) => option.name?.text);
  if (name === "assign") return options.flatMap((option) => [`api.Element.${option}`, `api.HTMLElement.${option}`]);
  if (name === "fetch") return options.map((option) => `api.fetch.options_parameter.${option}`);
  const parameters = (PATHS.get(name) ?? []).flatMap((path) => partsOf(path).map((part) => `${path}.${part}`));
  return options.flatMap((option) =>
    ifAllAreNewer(parameters.filter((path) => path.endsWith(`options_${option}_parameter`))),
  );
}
