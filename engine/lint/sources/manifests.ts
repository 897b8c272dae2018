/** Reads a document of Kubernetes objects, in YAML or JSON, with the reader of each kind. */
import type { ConfigDocument } from "../model/assignments.ts";
import type { FileFacts } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import { readAlertmanagerResource, readPeerValues } from "./clusterPeers.ts";
import {
  objectsIn,
  readConfigMap,
  readHeadlessService,
  readLabelledPods,
  readMemberlistMap,
  readWorkload,
} from "./kubernetes.ts";
import { readReleases } from "./releases.ts";

type Found = Pick<FileFacts, "fragments" | "launches" | "headlessServices" | "labelledPods">;

export function readManifests(
  source: SourceText,
  document: ConfigDocument,
  withoutRing?: ReadonlySet<string>,
): Found {
  const objects = objectsIn(document.root).map((root) => ({ ...document, root }));
  return {
    fragments: [
      ...objects.flatMap((object) => [
        ...readConfigMap(source, object),
        ...readMemberlistMap(source, object),
        ...readAlertmanagerResource(source, object),
      ]),
      ...readReleases(source, document, withoutRing),
      ...readPeerValues(source, document),
    ],
    launches: objects.flatMap((object) => readWorkload(source, object)),
    headlessServices: objects.flatMap(readHeadlessService),
    labelledPods: objects.flatMap(readLabelledPods),
  };
}
