/** Checks the sources that volumes of pods and PersistentVolumes can have (core/validation, validateVolumeSource). */
import { validateDriverName } from "./common.ts";
import { OF_FILES, validateFieldSelector, validateResourceSelector } from "./environment.ts";
import { descendingPath, dnsLabel, dnsSubdomain, filePath, noBacksteps } from "./names.ts";
import type { Place } from "./place.ts";

/**
 * Validates a volume source. `isPersistent` is true for the source of a PersistentVolume, whose secret references
 * include a namespace.
 */
export type SourceRule = (source: Place, isPersistent: boolean) => void;

/** Creates a validation rule for a type of volume source that only checks that the given fields are not empty. */
function needs(...fields: readonly string[]): SourceRule {
  return (source) => {
    for (const field of fields) source.at(field).require();
  };
}

function disk(id: string): SourceRule {
  return (source) => {
    source.at(id).require();
    source.at("partition").between(0, 255, "must be between 1 and 255, inclusive");
  };
}

const HOST_PATH_TYPES = [
  "",
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
];

/**
 * The validation rule for each volume source, in the order in which the real API server looks for the source to use.
 */
export const SOURCES: Readonly<Record<string, SourceRule>> = {
  emptyDir(source) {
    if (String(source.at("sizeLimit").text).startsWith("-"))
      source.at("sizeLimit").forbid("SizeLimit field must be a valid resource quantity");
  },
  hostPath(source) {
    if (!source.at("path").require()) return;
    source.at("path").check(noBacksteps);
    source.at("type").oneOf(HOST_PATH_TYPES);
  },
  gitRepo(source) {
    source.at("repository").require();
    source.at("directory").check(descendingPath);
  },
  gcePersistentDisk: (source, isPersistent) =>
    disk("pdName")(source.shownAt(source.path.replace(/gceP(?=\w+$)/, "p")), isPersistent),
  awsElasticBlockStore: disk("volumeID"),
  secret: (source) => validateFiles(source, "secretName"),
  nfs(source) {
    needs("server", "path")(source, false);
    if (!source.at("path").text.startsWith("/")) source.at("path").invalid("must be an absolute path");
  },
  iscsi: validateIscsi,
  glusterfs(source) {
    needs("endpoints", "path")(source, false);
    source.at("endpointsNamespace").checkIfSet(dnsLabel);
  },
  flocker(source) {
    const given = source.present("datasetName", "datasetUUID").length;
    if (given === 0) source.missing("one of datasetName and datasetUUID is required");
    if (given === 2) source.invalid("datasetName and datasetUUID can not be specified simultaneously", "resource");
    if (source.at("datasetName").text.includes("/")) source.at("datasetName").invalid("must not contain '/'");
  },
  persistentVolumeClaim: needs("claimName"),
  rbd: needs("monitors", "image"),
  cinder(source, isPersistent) {
    source.at("volumeID").require();
    validateSecretReference(source.at("secretRef"), isPersistent);
  },
  cephfs: needs("monitors"),
  quobyte(source) {
    const pairs = "must be a host:port pair or multiple pairs separated by commas";
    const registry = source.at("registry");
    if (registry.require(pairs) && source.at("tenant").text.length > 64)
      source.at("tenant").missing("must be a UUID and may not exceed a length of 64 characters");
    else if (!registry.isEmpty && registry.text.split(",").some((pair) => !/^(\[[^\]]*\]|[^:]*):[^:]*$/.test(pair)))
      registry.invalid(pairs);
    source.at("volume").require();
  },
  downwardAPI(source) {
    validateMode(source.at("defaultMode"));
    for (const file of source.at("items").items) validateDownwardFile(file.shownAt(source.path));
  },
  fc: validateFibreChannel,
  flexVolume(source) {
    source.at("driver").require();
    for (const [key, option] of source.at("options").entries)
      if (/\.(kubernetes|k8s)\.io$/i.test(`.${key.split("/")[0]}`))
        option.invalid("kubernetes.io and k8s.io namespaces are reserved", key);
  },
  configMap: (source) => validateFiles(source, "name"),
  azureFile: (source) => needs("secretName", "shareName", ...source.present("secretNamespace"))(source, false),
  vsphereVolume: needs("volumePath"),
  photonPersistentDisk: needs("pdID"),
  portworxVolume: needs("volumeID"),
  azureDisk: validateAzureDisk,
  local: (source) => void source.at("path").requireValid(noBacksteps),
  storageos(source, isPersistent) {
    source.at("volumeName").requireValid(dnsLabel);
    source.at("volumeNamespace").checkUnlessEmpty(dnsLabel);
    validateSecretReference(source.at("secretRef"), isPersistent);
  },
  projected: validateProjected,
  scaleIO: needs("gateway", "system", "volumeName"),
  csi: validateCsi,
  image: (source) => source.at("pullPolicy").oneOf(["Always", "IfNotPresent", "Never"]),
};

/**
 * Checks that a volume has exactly one source, and validates that source. Returns the source's field name, or undefined
 * if there is none.
 */
export function validateSource(
  owner: Place,
  rules: Readonly<Record<string, SourceRule>>,
  isPersistent: boolean,
): string | undefined {
  const names = Object.keys(owner.value ?? {}).filter((name) => Object.hasOwn(rules, name));
  const [first, ...others] = names.length < 2 ? names : owner.present(...Object.keys(rules));
  if (first === undefined) owner.missing("must specify a volume type");
  else rules[first]!(owner.at(first), isPersistent);
  for (const name of others) owner.at(name).forbid("may not specify more than 1 volume type");
  return first;
}

function validateSecretReference(reference: Place, hasNamespace: boolean): void {
  if (reference.isSet) needs("name", ...(hasNamespace ? ["namespace"] : []))(reference, false);
}

function validateMode(mode: Place): void {
  mode.between(0, 0o777, "must be a number between 0 and 0777 (octal), both inclusive");
}

/** Checks the keys of a ConfigMap or Secret that become files (validateKeyToPath). */
function validateFiles(source: Place, name: string): void {
  source.at(name).require();
  validateMode(source.at("defaultMode"));
  for (const item of source.at("items").items) {
    item.at("key").require();
    item.at("path").requireValid(filePath);
    validateMode(item.at("mode"));
  }
}

/**
 * Validates a file of a downward API volume, which exposes either one pod field or one container resource
 * (validateDownwardAPIVolumeFile).
 */
function validateDownwardFile(file: Place): void {
  file.at("path").requireValid(filePath);
  const field = file.at("fieldRef");
  const resource = file.at("resourceFieldRef");
  if (field.isSet) validateFieldSelector(field, OF_FILES);
  else if (resource.isSet) validateResourceSelector(resource, true);
  else file.missing("one of fieldRef and resourceFieldRef is required");
  if (field.isSet && resource.isSet)
    file.invalid("fieldRef and resourceFieldRef can not be specified simultaneously", "resource");
  validateMode(file.at("mode"));
}

/**
 * Validates a projected volume. Each source must have a single type, and no two files may have the same path
 * (validateProjectionSources).
 */
function validateProjected(volume: Place): void {
  validateMode(volume.at("defaultMode"));
  const paths = new Set<string>();
  for (const source of volume.at("sources").items) {
    const kinds = source.present("secret", "configMap", "downwardAPI", "serviceAccountToken");
    for (const kind of kinds) {
      const part = source.at(kind);
      const files = part.at("items").items;
      if (kind === "serviceAccountToken") {
        validateTokenLifetime(part.at("expirationSeconds"));
        part.at("path").shownAt(`${volume.path}.path`).requireValid(filePath);
      } else if (kind === "downwardAPI") for (const file of files) validateDownwardFile(file.shownAt(part.path));
      else validateFiles(part, "name");
      for (const { text } of files.map((file) => file.at("path"))) {
        if (text !== "" && paths.has(text))
          volume.invalid("conflicting duplicate paths", part.at("name").value ?? text);
        paths.add(text);
      }
    }
    if (kinds.length > 1) source.forbid("may not specify more than 1 volume type per source");
  }
}

export function validateTokenLifetime(seconds: Place): void {
  seconds.atLeast(600, "may not specify a duration less than 10 minutes");
  if (seconds.number > 2 ** 32) seconds.invalid("may not specify a duration larger than 2^32 seconds");
}

const ISCSI_NAME = /^iqn\.\d{4}-\d{2}\.[A-Za-z0-9.-]+:[^,;*&$|\s]+$|^eui.[A-Za-z0-9]{16}$|^naa.[A-Za-z0-9]{32}$/;

function validateIscsi(source: Place, isPersistent: boolean): void {
  const name = (text: string) => {
    if (ISCSI_NAME.test(text)) return [];
    return [
      isPersistent || /^(iqn|eui|naa)/.test(text)
        ? "must be valid format"
        : "must be valid format starting with iqn, eui, or naa",
    ];
  };
  source.at("targetPortal").require();
  source.at("iqn").requireValid(name);
  source.at("lun").between(0, 255);
  const secret = source.at("secretRef");
  if (!secret.isSet && (source.at("chapAuthDiscovery").value || source.at("chapAuthSession").value)) secret.missing();
  if (isPersistent) validateSecretReference(secret, false);
  source.at("initiatorName", "initiatorname").checkIfSet(name);
}

function validateFibreChannel(source: Place): void {
  const targets = source.at("targetWWNs");
  const ids = source.at("wwids");
  const lun = source.at("lun");
  if (ids.isEmpty) targets.require("must specify either targetWWNs or wwids, but not both");
  if (targets.isEmpty) return;
  if (!ids.isEmpty) targets.invalid("targetWWNs and wwids can not be specified simultaneously");
  if (!lun.isSet) lun.missing("lun is required if targetWWNs is specified");
  lun.between(0, 255);
}

function validateAzureDisk(source: Place): void {
  needs("diskName", "diskURI")(source, false);
  source.at("cachingMode").oneOf(["None", "ReadOnly", "ReadWrite"]);
  source.at("kind").oneOf(["Dedicated", "Managed", "Shared"]);
  const [start, form] =
    source.at("kind").text === "Managed"
      ? ["/subscriptions/", "{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}"]
      : ["https://", "{account-name}.blob.windows.net/{container-name}/{disk-name}.vhd"];
  if (!source.at("diskURI").text.startsWith(start)) source.at("diskURI").unsupported([start + form]);
}

const CSI_SECRETS = [
  "controllerPublishSecretRef",
  "controllerExpandSecretRef",
  "nodePublishSecretRef",
  "nodeExpandSecretRef",
];

function validateCsi(source: Place, isPersistent: boolean): void {
  if (isPersistent) needs("driver", "volumeHandle")(source, true);
  else validateDriverName(source.at("driver"));
  for (const secret of source.present(...CSI_SECRETS).map((name) => source.at(name))) {
    const name = secret.at("name");
    if (name.require()) (isPersistent ? name : name.shownAt(`${source.path}.name`)).check(dnsSubdomain);
    if (isPersistent) secret.at("namespace").requireValid(dnsLabel);
  }
}
