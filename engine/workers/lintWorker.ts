/** The thread that lints for an editor: commands in, findings out. */
import type { LintCommand, LintReply } from "../lint/editor/lintProtocol.ts";
import { LintService } from "./lintService.ts";
import { listen, openParentPort } from "./parentPort.ts";

const port = openParentPort();
const service = new LintService((reply: LintReply) => port.postMessage(reply));
listen(port, { onCommand: (command: LintCommand) => void service.handle(command), questions: service });
