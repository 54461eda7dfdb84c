/** The code that the runs of each component test. Coverage reports lead with it. */
import type { CoverageSubject } from "../../../engine/harness/suite/coverage-subject.ts";

type Code = Omit<CoverageSubject, "name">;

/** Returns the code of these folders below `models`, whose rules have the same prefixes. */
export function codeOfModels(...folders: readonly string[]): Required<Pick<Code, "paths" | "rules">> {
  return { paths: folders.map((folder) => `models/${folder}/`), rules: folders.map((folder) => `${folder}/`) };
}

const TTL = { paths: ["models/controllers/job/ttl.ts"], rules: ["controllers/job/ttl-deleted"] };
const MIRRORING = { paths: ["models/controllers/endpoints/mirroring.ts"], rules: ["controllers/endpoints/mirrored"] };

/** The components whose code is not the folder of their name in `models/controllers`. */
const CODE: Readonly<Record<string, Code>> = {
  apiserver: codeOfModels("apiserver"),
  kubelet: codeOfModels("kubelet"),
  proxy: codeOfModels("proxy"),
  scheduler: codeOfModels("scheduler"),
  "scheduling-queue": {
    ...codeOfModels("scheduler/queue"),
    paths: ["models/scheduler/queue/", "models/scheduler/hints/"],
  },
  job: { ...codeOfModels("controllers/job"), except: [...TTL.paths, ...TTL.rules] },
  "ttl-after-finished": TTL,
  endpoints: { ...codeOfModels("controllers/endpoints"), except: [...MIRRORING.paths, ...MIRRORING.rules] },
  "endpointslice-mirroring": MIRRORING,
  resourcequota: codeOfModels("controllers/resource-quota"),
  "pod-garbage-collector": codeOfModels("controllers/pod-gc"),
  "persistentvolume-binder": codeOfModels("controllers/volume-binding"),
  "persistentvolume-attach-detach": codeOfModels("controllers/attach-detach"),
};

export function subjectOfComponent(name: string): CoverageSubject {
  return { name, ...(CODE[name] ?? codeOfModels(`controllers/${name}`)) };
}
