/** Validates the `clientConfig` of a webhook (apiserver pkg/util/webhook/validation.go). */
import { parseUrl } from "../../../machinery/net/url.ts";
import { type Errors, invalid, required } from "../fields.ts";
import { dns1035Label, dnsSubdomain, portNumber } from "../names.ts";
import type { Place } from "../place.ts";
import type { ServiceReference } from "./schema.ts";

const FORM = "; desired format: https://host[/path]";

/** The versions of AdmissionReview and ConversionReview that the server can send. */
export const REVIEW_VERSIONS: readonly string[] = ["v1", "v1beta1"];

/** Checks the review versions that a webhook accepts. `detail` explains the error for an empty list. */
export function validateReviewVersions(versions: Place, detail = ""): void {
  if (!versions.require(detail)) return;
  for (const [i, version] of versions.items.entries())
    if (versions.texts.indexOf(version.text) < i) version.invalid("duplicate version");
    else version.check(dns1035Label);
  if (!versions.texts.some((version) => REVIEW_VERSIONS.includes(version)))
    versions.invalid(`must include at least one of ${REVIEW_VERSIONS.join(", ")}`);
}

/** Checks that a webhook has either a URL or a Service. If `isPlain` is true, its `http` URL counts as `https`. */
export function validateClientConfig(config: Place, isPlain = false): void {
  const url = config.at("url");
  const service = config.at("service");
  if (url.isSet === service.isSet) config.missing("exactly one of url or service is required");
  else if (url.isSet) validateClientUrl(isPlain ? url.text.replace("http", "https") : url.text, url.path, url.errors);
  else validateClientService(service.value as ServiceReference, service.path, service.errors);
}

function validateClientUrl(text: string, path: string, errors: Errors): void {
  const url = parseUrl(text);
  if (typeof url === "string") {
    errors.push(required(path, `url must be a valid URL: ${url}${FORM}`));
    return;
  }
  const { scheme, host, user, fragment, query } = url;
  if (scheme !== "https") errors.push(invalid(path, scheme, `'https' is the only allowed URL scheme${FORM}`));
  if (host === "") errors.push(invalid(path, host, `host must be specified${FORM}`));
  if (user !== null) errors.push(invalid(path, user, "user information is not permitted in the URL"));
  if (fragment !== "") errors.push(invalid(path, fragment, "fragments are not permitted in the URL"));
  if (query !== "") errors.push(invalid(path, query, "query parameters are not permitted in the URL"));
}

export function validateClientService(service: ServiceReference, at: string, errors: Errors): void {
  const { name, namespace, path = "", port = 443 } = service;
  // The callers of ValidateWebhookService swap these two arguments, so each is reported at the other's field.
  if (!namespace) errors.push(required(`${at}.name`));
  if (!name) errors.push(required(`${at}.namespace`));
  for (const error of portNumber(port)) errors.push(invalid(`${at}.port`, port, `port is not valid: ${error}`));
  if (path === "" || path === "/") return;
  const wrong = (detail: string) => errors.push(invalid(`${at}.path`, path, detail));
  if (!path.startsWith("/")) wrong("must start with a '/'");
  const segments = path.slice(1).replace(/\/$/, "").split("/");
  segments.forEach((segment, i) => {
    if (segment === "") wrong(`segment[${i}] may not be empty`);
    else for (const error of dnsSubdomain(segment)) wrong(`segment[${i}]: ${error}`);
  });
}

/**
 * Whether a CA bundle is empty or contains a certificate. Only the PEM framing is checked, not the certificate itself.
 */
export function isValidCaBundle(bundle = ""): boolean {
  if (bundle === "") return true;
  return /^-----BEGIN CERTIFICATE-----\s+M[\w+/=\s]+^-----END CERTIFICATE-----/m.test(atob(bundle));
}

export const NOT_CONVERTED =
  "only the apiVersion of objects is converted, because the containers behind a Service run no code here; give the conversion webhook a url, or its Service an externalName";
