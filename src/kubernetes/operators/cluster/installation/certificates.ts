/** Issues and injects the certificates that cert-manager would provide for the operator. */

import type { ClientConfig } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import type { KubeObject, StringMap } from "../../../../../models/machinery/kinds/index.ts";
import { valueAt } from "../../../../../models/machinery/meta.ts";
import { TLS_SECRET_TYPE } from "../../../../../models/machinery/well-known.ts";
import { simulatedCertificate } from "../../../../programs/sandbox/certificates.ts";
import { withoutSecrets } from "../../../cluster/scenario/secrets.ts";

/**
 * The folders in which controller-runtime looks for certificates. Without a certificate for metrics, it spends seconds
 * generating an RSA key.
 */
export const DEFAULT_CERTIFICATE_FOLDERS = ["webhook", "metrics"].map(
  (server) => `/tmp/k8s-${server}-server/serving-certs`,
);

/**
 * Returns the files of a TLS Secret (`tls.key`, `tls.crt` and `ca.crt`), with a certificate for `localhost` and for the
 * DNS names of all Services among the objects.
 */
export function certificateFiles(objects: readonly KubeObject[]): StringMap {
  const services = objects.filter(({ kind }) => kind === "Service").slice(0, SERVICES_MAX);
  const names = services.map(({ metadata }) => `${metadata.name}.${metadata.namespace}.svc`);
  const { key, certificate, authority } = simulatedCertificate([
    "localhost",
    ...names.flatMap((name) => [name, `${name}.cluster.local`]),
  ]);
  return { "tls.key": key, "tls.crt": certificate, "ca.crt": authority };
}

/** The maximum number of Services that a certificate covers. More names would not fit into it. */
const SERVICES_MAX = 100;

/**
 * Returns the Secrets that the cert-manager Certificates among the objects ask for. As in all Secrets of a scenario,
 * the secret values are removed.
 */
export function issuedSecrets(objects: readonly KubeObject[], files: StringMap): readonly KubeObject[] {
  return objects
    .filter(({ apiVersion, kind }) => kind === "Certificate" && apiVersion.startsWith("cert-manager.io/"))
    .map((certificate) => {
      const metadata = { name: valueAt(certificate, ".spec.secretName"), namespace: certificate.metadata.namespace };
      const secret = { apiVersion: "v1", kind: "Secret", type: TLS_SECRET_TYPE, metadata, stringData: files };
      return withoutSecrets(secret as KubeObject);
    });
}

/** Returns the object with `caBundle` set to `authority` in each webhook that is served through a Service. */
export function withAuthority(object: KubeObject, authority: string): KubeObject {
  type Webhook = { readonly clientConfig?: ClientConfig };
  const injected = (webhook: Webhook): Webhook =>
    webhook.clientConfig?.service === undefined
      ? webhook
      : { ...webhook, clientConfig: { ...webhook.clientConfig, caBundle: btoa(authority) } };
  const { webhooks, spec } = object as { webhooks?: readonly Webhook[]; spec?: { conversion?: { webhook?: Webhook } } };
  if (object.kind.endsWith("WebhookConfiguration") && webhooks !== undefined)
    return { ...object, webhooks: webhooks.map(injected) } as KubeObject;
  const conversion = object.kind === "CustomResourceDefinition" ? spec?.conversion : undefined;
  if (conversion?.webhook === undefined) return object;
  return {
    ...object,
    spec: { ...spec, conversion: { ...conversion, webhook: injected(conversion.webhook) } },
  } as KubeObject;
}
