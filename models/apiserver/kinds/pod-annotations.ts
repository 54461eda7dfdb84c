/** The annotations of pods that the API server reads (core/validation, ValidatePodSpecificAnnotations). */
import { deepEqual } from "../../machinery/equality.ts";
import type { Container, Pod } from "../../machinery/kinds/index.ts";
import {
  APPARMOR_ANNOTATION_PREFIX,
  CONTAINER_SECCOMP_ANNOTATION_PREFIX,
  DELETION_COST_ANNOTATION,
  MIRROR_POD_ANNOTATION,
  POD_SECCOMP_ANNOTATION,
} from "../../machinery/well-known.ts";
import { mapped, mappedList } from "./fill.ts";
import { descendingPath } from "./names.ts";
import { type Place, top } from "./place.ts";
import { containersAt, isOfWindows } from "./security.ts";

interface Profile {
  readonly type: string;
  readonly localhostProfile?: string;
}

/**
 * Converts the value of an AppArmor or seccomp annotation to the equivalent profile field. Returns undefined if the
 * value is not recognized.
 */
function profileOf(text: string): Profile | undefined {
  if (text.startsWith("localhost/")) return { type: "Localhost", localhostProfile: text.slice("localhost/".length) };
  if (text === "runtime/default" || text === "docker/default") return { type: "RuntimeDefault" };
  return text === "unconfined" ? { type: "Unconfined" } : undefined;
}

export function validatePodAnnotations(annotations: Place, spec: Place): void {
  for (const [key, annotation] of annotations.entries) {
    const { text } = annotation;
    if (key === MIRROR_POD_ANNOTATION && spec.at("nodeName").isEmpty)
      annotation.invalid("must set spec.nodeName if mirror pod annotation is set");
    if (key === DELETION_COST_ANNOTATION && !(/^(0|-\d+|[1-9]\d*)$/.test(text) && (Number(text) | 0) === Number(text)))
      annotation.invalid("must be a 32bit integer");
    if (key === POD_SECCOMP_ANNOTATION || key.startsWith(CONTAINER_SECCOMP_ANNOTATION_PREFIX)) {
      const profile = profileOf(text);
      annotations
        .at(key)
        .check(() =>
          profile === undefined ? ["must be a valid seccomp profile"] : descendingPath(profile.localhostProfile ?? ""),
        );
    }
    if (!key.startsWith(APPARMOR_ANNOTATION_PREFIX)) continue;
    const name = key.slice(APPARMOR_ANNOTATION_PREFIX.length);
    if (!containersAt(spec).some((container) => container.at("name").text === name))
      annotation.invalid("container not found", name);
    if (text !== "" && (profileOf(text) === undefined || text === "docker/default"))
      annotation.invalid(`invalid AppArmor profile name: ${JSON.stringify(text)}`);
  }
}

/**
 * Checks that the AppArmor and seccomp annotations of a new pod or a template agree with the fields that replaced them.
 */
export function validateProfilesAgree(annotations: Place, spec: Place): void {
  const agree = (key: string, field: Place, profile: unknown, what: string) => {
    const annotation = annotations.at(key);
    if (!annotation.isSet || profile === undefined || deepEqual(profileOf(annotation.text), profile)) return;
    if (profileOf(annotation.text)?.type === (profile as Profile).type)
      field.at("localhostProfile").forbid(`${what} profile in annotation and field must match`);
    else field.at("type").forbid(`${what} type in annotation and field must match`);
  };
  const ofPod = spec.at("securityContext");
  agree(POD_SECCOMP_ANNOTATION, ofPod.at("seccompProfile"), ofPod.at("seccompProfile").value, "seccomp");
  for (const container of containersAt(spec)) {
    const name = container.at("name").text;
    const context = container.at("securityContext");
    const seccomp = context.at("seccompProfile");
    const appArmor = context.at("appArmorProfile");
    agree(CONTAINER_SECCOMP_ANNOTATION_PREFIX + name, seccomp, seccomp.value, "seccomp");
    agree(APPARMOR_ANNOTATION_PREFIX + name, appArmor, appArmor.value ?? ofPod.at("appArmorProfile").value, "apparmor");
  }
}

/**
 * Validates the annotations in a pod update, which must not add, change or remove AppArmor annotations or the mirror
 * pod annotation (ValidatePodSpecificAnnotationUpdates).
 */
export function validateAnnotationUpdate(pod: Place, old: Pod): void {
  const annotations = pod.at("metadata").at("annotations");
  const before = old.metadata.annotations ?? {};
  for (const key of Object.keys({ ...before, ...(annotations.value as object) })) {
    const what =
      key === MIRROR_POD_ANNOTATION
        ? "mirror pod annotation"
        : key.startsWith(APPARMOR_ANNOTATION_PREFIX)
          ? "AppArmor annotations"
          : null;
    if (what !== null && annotations.at(key).value !== before[key])
      annotations
        .shownAt(`${annotations.path}[${key}]`)
        .forbid(`may not ${key in before ? "remove or update" : "add"} ${what}`);
  }
  validatePodAnnotations(annotations, pod.at("spec"));
}

/**
 * Copies the profile in each container's legacy AppArmor annotation into its `securityContext.appArmorProfile`, when a
 * pod is created (core/pod/strategy.go, applyAppArmorVersionSkew).
 */
export function withAppArmorFields(pod: Pod): Pod {
  const { annotations } = pod.metadata;
  if (annotations === undefined || isOfWindows(pod.spec)) return pod;
  const ofPod = top(pod.spec).at("securityContext").at("appArmorProfile").value;
  const complete = (container: Container): Container => {
    const context = top(container).at("securityContext");
    const appArmorProfile = profileOf(annotations[APPARMOR_ANNOTATION_PREFIX + container.name] ?? "");
    if (appArmorProfile === undefined || context.at("appArmorProfile").isSet || deepEqual(appArmorProfile, ofPod))
      return container;
    return { ...container, securityContext: { ...(context.value as object), appArmorProfile } } as unknown as Container;
  };
  const all = (containers: readonly Container[]) => mappedList(containers, complete);
  return mapped(pod, "spec", (spec) => mapped(mapped(spec, "containers", all), "initContainers", all));
}
