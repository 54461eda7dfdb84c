// A small controller for the tests of the bridge. It gives each new ReplicaSet its pods, from a goroutine each. The
// annotation `test` of the set can make it crash, or create a pod too many unless the finding `surplus` is fixed.
package main

import (
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"seatrial/link"
)

type replicaSet struct {
	Metadata struct {
		Name, UID   string
		Annotations map[string]string
	}
	Spec struct {
		Replicas int
		Template struct {
			Metadata struct{ Labels json.RawMessage }
			Spec     json.RawMessage
		}
	}
}

const pod = `{"metadata":{"generateName":"%s-%d-","labels":%s,"ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":%[1]q,"uid":%[4]q,"controller":true,"blockOwnerDeletion":true}]},"spec":%s}`

func reconcile(set replicaSet) {
	name, template := set.Metadata.Name, set.Spec.Template
	link.Pass("handlers")
	link.Send("enqueued", "replicaset", "default/"+name)
	time.Sleep(time.Second)
	link.BeginSync("replicaset", "default/"+name)
	switch set.Metadata.Annotations["test"] {
	case "crash":
		panic("no such field")
	case "surplus":
		if !link.Fix("surplus") {
			set.Spec.Replicas++
		}
	}
	var group sync.WaitGroup
	for i := range set.Spec.Replicas {
		group.Go(func() {
			body := fmt.Sprintf(pod, name, i, template.Metadata.Labels, set.Metadata.UID, template.Spec)
			response := link.Request("replicaset", "POST", "/api/v1/namespaces/default/pods", "application/json", body)
			link.Send("error", fmt.Sprintf(`"pod %d got %d"`, i, response.Code))
		})
	}
	group.Wait()
	link.EndSync()
}

func main() {
	for _, kind := range []string{"start", "added", "updated", "deleted", "bookmark"} {
		link.On(kind, func([]string) {})
	}
	link.On("listed", func(fields []string) {
		link.Hold("handlers")
		var sets []replicaSet
		if fields[0] == "replicasets" {
			link.Must(0, json.Unmarshal([]byte(fields[2]), &sets))
		}
		for _, set := range sets {
			go reconcile(set)
		}
	})
	link.Serve()
}
