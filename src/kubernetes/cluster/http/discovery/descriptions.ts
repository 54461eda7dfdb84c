/**
 * The descriptions that `kubectl explain` shows for the fields that all objects have. Other built-in fields have no
 * descriptions.
 */

export const COMMON_FIELDS = {
  apiVersion: "APIVersion defines the group and the version of the schema in which this object is written.",
  kind: "Kind is the type of this object, in CamelCase. It cannot be changed.",
  ObjectMeta: "Standard object's metadata.",
  ListMeta: "Standard list metadata.",
} as const;

export const METADATA_FIELDS: Readonly<Record<string, string>> = {
  annotations: "Annotations are free text that tools keep with the object. Selectors cannot use them.",
  creationTimestamp: "CreationTimestamp is a timestamp that the server sets when it creates the object.",
  deletionGracePeriodSeconds: "The seconds that a deleted object has to end gracefully.",
  deletionTimestamp: "The time after which a deleted object is removed, once it has no finalizers. The server sets it.",
  finalizers: "A deleted object stays until this list is empty.",
  generateName: "The prefix from which the server makes a name if the object has none.",
  generation: "A number that the server increases when the desired state changes.",
  labels: "Labels are the keys and values by which selectors find the object.",
  managedFields: "Which manager has written which fields.",
  name: "The name, which is unique among the objects of this resource in the namespace.",
  namespace: "The namespace. It is empty for a cluster-scoped object.",
  ownerReferences: "The objects on which this one depends. It is garbage collected when all of them are gone.",
  resourceVersion: "An opaque value that changes with each write. An update with an older one is refused.",
  selfLink: "Deprecated: the server does not set it.",
  uid: "An identifier that no other object has had or will have.",
};
