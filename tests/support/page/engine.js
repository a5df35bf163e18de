/** Ask the real engine for runs. All tests of a process share one Python (runs.py), because starting it takes long. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

/** It ends with this process. @type {{ output: any, input: any, lines: AsyncIterator<string> } | undefined} */
let python;
let waiting = 0;

function start() {
  const child = spawn(process.env.PYTHON ?? ".venv/bin/python", ["-m", "tests.support.page.runs"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  child.unref();
  return { input: child.stdin, output: child.stdout, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
}

/**
 * Throws an error if the engine refuses.
 * @param {"link" | "changes" | "protocols" | "judged"} question @param {object} [details]
 */
export async function ask(question, details = {}) {
  python ??= start();
  python.input.write(`${JSON.stringify([question, details])}\n`);
  // Python only keeps this process alive while it owes an answer.
  waiting += 1;
  python.output.ref();
  const { value: line } = await python.lines.next();
  waiting -= 1;
  if (!waiting) python.output.unref();

  const { answer, error } = JSON.parse(line);
  if (error) throw new Error(error);
  return answer;
}
