id: NW10
title: A service that is no longer of type LoadBalancer keeps the finalizer of its load balancer
suite: network
source: "kubernetes staging/src/k8s.io/cloud-provider/controllers/service/controller.go, needsCleanup"
violates: [network/load-balancers-follow-services, network/idle-allocators-are-done]
faults: none; a service changes its type
properties: [network/load-balancers-follow-services]
edits:
  - file: models/controllers/service-lb/index.ts
    find: |-
      if (wantsLoadBalancer(service) || hasFinalizer(service, FINALIZER)) turn
    replace: |-
      if (wantsLoadBalancer(service) || isDeleting(service)) turn
