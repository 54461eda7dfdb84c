/** A conformance test of Kubernetes. */
export interface ConformanceTest {
  readonly name: string;
  /** Its file below `test/e2e`. */
  readonly file: string;
}

/** Of these groups, every test runs unless `LEFT_OUT` says why it cannot. */
const WHOLE_GROUPS = /^(apimachinery|apps|scheduling|auth)\//;

/** By reason, patterns for the file and the name of a test. */
const LEFT_OUT: Readonly<Record<string, readonly RegExp[]>> = {
  "a container must serve a webhook or an API": [
    /^apimachinery\/(aggregator|crd_conversion_webhook|crd_selectable_fields)\.go/,
    /^apimachinery\/webhook\.go (?!.*(in discovery documents|match conditions))/,
  ],
  "it connects to a pod, or runs a command in it": [
    /should serve a basic image on each replica/,
    /^apps\/statefulset\.go .*(Burst scaling|predictable order|canary updates|rolling updates and roll backs)/,
    /should mount an API token into pods/,
  ],
  "it reads the output of a container": [/OIDC discovery/, /should mount projected service account token/],
  "the script of a container decides how it exits": [
    /^apps\/job\.go .*(pod failure policy|backoffLimitPerIndex|FailIndex|sometimes fail|maxFailedIndexes|remain pending)/,
  ],
};

/** Of the other groups, the tests that only use the API. */
const API_ONLY: readonly RegExp[] = [
  /^(architecture|dra|instrumentation)\//,
  /^common\/node\/(lease|podtemplates|runtimeclass)\.go/,
  /^common\/node\/(configmap|secrets)\.go (?!.*consumable)/,
  /^common\/node\/pods\.go (?!.*(environment variables|websockets))/,
  /should reject invalid sysctls/,
  /should be immutable if/,
  /^kubectl\/kubectl\.go (?!.*(Guestbook|Update Demo|Kubectl expose))/,
  /^network\/(apiserver|endpoints|endpointslicemirroring|ingress|ingressclass|service_cidrs|service_latency)\.go/,
  /^network\/endpointslice\.go (?!.*in multiple EndpointSlices)/,
  /^network\/service\.go .*(status lifecycle|collection of services|listing all namespaces)/,
  /^node\/(node_lifecycle|pods|taints)\.go/,
  /^storage\/(csi_inline|csi_node|csistoragecapacity|persistent_volumes|storageclass|volume_attachment|volumeattributesclass)\.go/,
];

export function isOfWholeGroup({ file }: ConformanceTest): boolean {
  return WHOLE_GROUPS.test(file);
}

/** Why a test does not run against simulated nodes, or null if it does. */
export function whyLeftOut(test: ConformanceTest): string | null {
  const matches = (pattern: RegExp) => pattern.test(`${test.file} ${test.name}`);
  if (!isOfWholeGroup(test)) return API_ONLY.some(matches) ? null : "it tests containers or their network";
  return Object.keys(LEFT_OUT).find((reason) => LEFT_OUT[reason]!.some(matches)) ?? null;
}
