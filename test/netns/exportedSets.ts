/** What an exported file starts: the agents of each set, with their names and arguments. */
import { parse, parseAllDocuments } from "yaml";
import type { ExportFormat } from "../../engine/simulate/testCluster/export.ts";

export interface ExportedAgent {
  /** The lab's host that stands for its container: `a…` for dc1, `b…` for dc2. */
  readonly host: string;
  readonly name: string;
  /** Under which others look for it. */
  readonly dnsName: string;
  readonly args: readonly string[];
  /** What its container runs before it is stopped. */
  readonly beforeStop: readonly string[] | undefined;
}

export interface ExportedSet {
  readonly agents: readonly ExportedAgent[];
  /** Each agent waits until the one before it is ready. */
  readonly isOrdered: boolean;
  readonly readiness: readonly string[];
}

interface ComposeFile {
  readonly services: Readonly<Record<string, { command: string[] }>>;
}

interface Exec {
  readonly exec: { readonly command: readonly string[] };
}

interface StatefulSet {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: {
    readonly replicas: number;
    readonly podManagementPolicy: string;
    readonly template: {
      readonly spec: {
        readonly containers: readonly [
          { args: readonly string[]; readinessProbe: Exec; lifecycle: { preStop: Exec } },
        ];
      };
    };
  };
}

export function setsOf(text: string, format: ExportFormat): ExportedSet[] {
  const count = { a: 0, b: 0 };
  const nextHost = (name: string): string => {
    const letter = name.startsWith("dc1") ? "a" : "b";
    return `${letter}${(count[letter] += 1)}`;
  };
  if (format === "compose") {
    const agents = Object.entries((parse(text) as ComposeFile).services).map(([name, { command }]) => ({
      ...{ host: nextHost(name), name, dnsName: name },
      ...{ args: command, beforeStop: undefined },
    }));
    return [{ agents, isOrdered: false, readiness: [] }];
  }
  return parseAllDocuments(text)
    .map((document) => document.toJS() as StatefulSet)
    .filter(({ kind }) => kind === "StatefulSet")
    .map((set) => podsOf(set, nextHost));
}

function podsOf({ metadata, spec }: StatefulSet, nextHost: (name: string) => string): ExportedSet {
  const [{ args, readinessProbe, lifecycle }] = spec.template.spec.containers;
  const agents = Array.from({ length: spec.replicas }, (_, index) => {
    const name = `${metadata.name}-${index}`;
    return {
      ...{ host: nextHost(name), name, dnsName: `${name}.${metadata.name}.${metadata.namespace}.svc` },
      args: args.map((word) => word.replace("$(POD_NAME)", name)),
      beforeStop: lifecycle.preStop.exec.command,
    };
  });
  const isOrdered = spec.podManagementPolicy === "OrderedReady";
  return { agents, isOrdered, readiness: readinessProbe.exec.command };
}
