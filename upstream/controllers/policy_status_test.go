package controllers

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	admission "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta/testrestmapper"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/client-go/kubernetes/scheme"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kubernetes/pkg/controller/validatingadmissionpolicystatus"
)

var policies = admission.SchemeGroupVersion.WithResource("validatingadmissionpolicies")

// watchDelay is the time that each event takes to reach the controller.
const watchDelay = 10 * time.Millisecond

// The first two cases are the controls. The old policy is well typed, and the new one has one mistyped expression.
func TestPolicyStatusOnASuccessor(t *testing.T) {
	for _, one := range []struct {
		name          string
		oldGeneration int64
		isLate        bool
		answerDelay   time.Duration
		expected      []string
	}{
		{"write in time, event first", 2, false, 2 * watchDelay, []string{"1/1/1", "2/2/1", "3/3/1"}},
		{"late write, answer first", 2, true, 0, []string{"1/1/1", "2/2/1", "3/3/1"}},
		{"late write, event first", 2, true, 2 * watchDelay, []string{"1/2/0", "2/2/0", "3/3/1"}},
		{"late write, event first", 1, true, 2 * watchDelay, []string{"1/1/0", "2/2/1", "3/3/1"}},
	} {
		statuses := statusesOfASuccessor(t, one.oldGeneration, one.isLate, one.answerDelay)
		t.Logf("old generation %d, %s: %v", one.oldGeneration, one.name, statuses)
		if !slices.Equal(statuses, one.expected) {
			t.Errorf("expected %v", one.expected)
		}
	}
}

// statusesOfASuccessor replaces a policy after the write of its status, or with `isLate` while that write is on its way.
// It returns "generation/observedGeneration/warnings" of the new policy an hour after its creation, and an hour after each
// of two changes of its spec. A write is answered `answerDelay` after it is stored.
func statusesOfASuccessor(t *testing.T, oldGeneration int64, isLate bool, answerDelay time.Duration) (statuses []string) {
	onFake(t, func(ctx context.Context, c fakeCluster) {
		arrives := make(chan struct{})
		c.client.PrependReactor("patch", policies.Resource, func(action clienttesting.Action) (bool, runtime.Object, error) {
			<-arrives
			// The fake would not compare a UID or a version, so the write must have neither.
			var sent metav1.PartialObjectMetadata
			if err := json.Unmarshal(action.(clienttesting.PatchAction).GetPatch(), &sent); err != nil || sent.UID != "" || sent.ResourceVersion != "" {
				t.Errorf("expected a write by name only, got %+v, %v", sent.ObjectMeta, err)
			}
			defer time.Sleep(answerDelay)
			return clienttesting.ObjectReaction(c.store)(action)
		})
		c.client.PrependWatchReactor(policies.Resource, func(action clienttesting.Action) (bool, watch.Interface, error) {
			events, err := c.store.Watch(policies, "", action.(clienttesting.WatchActionImpl).ListOptions)
			if err != nil {
				return true, nil, err
			}
			return true, watch.Filter(events, func(event watch.Event) (watch.Event, bool) {
				time.Sleep(watchDelay)
				return event, true
			}), nil
		})
		checker := &validating.TypeChecker{SchemaResolver: onlyData{}, RestMapper: testrestmapper.TestOnlyStaticRESTMapper(scheme.Scheme)}
		controller, err := validatingadmissionpolicystatus.NewController(
			c.factory.Admissionregistration().V1().ValidatingAdmissionPolicies(),
			c.client.AdmissionregistrationV1().ValidatingAdmissionPolicies(), checker)
		c.must(err)
		c.factory.Start(ctx.Done())
		go controller.Run(ctx, 1)
		time.Sleep(10 * time.Second)

		c.must(c.store.Create(policies, configMapPolicy("old", oldGeneration, "has(object.data)"), ""))
		if !isLate {
			close(arrives)
		}
		time.Sleep(time.Second)
		c.must(c.store.Delete(policies, "", "policy"))
		c.must(c.store.Create(policies, configMapPolicy("new", 1, "has(object.spec)"), ""))
		// The controller's cache has the new policy before the write arrives.
		time.Sleep(time.Second)
		if isLate {
			close(arrives)
		}

		for changes := range 3 {
			time.Sleep(time.Hour)
			stored, err := c.store.Get(policies, "", "policy")
			c.must(err)
			policy := stored.(*admission.ValidatingAdmissionPolicy)
			warnings := policy.Status.TypeChecking.ExpressionWarnings
			statuses = append(statuses, fmt.Sprintf("%d/%d/%d", policy.Generation, policy.Status.ObservedGeneration, len(warnings)))
			if changes < 2 {
				policy.Spec.Validations[0].Message += "!"
				policy.Generation++
				c.must(c.store.Update(policies, policy, ""))
			}
		}
	})
	return statuses
}

func configMapPolicy(uid types.UID, generation int64, expression string) *admission.ValidatingAdmissionPolicy {
	rule := admission.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}}
	return &admission.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: "policy", UID: uid, Generation: generation},
		Spec: admission.ValidatingAdmissionPolicySpec{
			MatchConstraints: &admission.MatchResources{
				ResourceRules: []admission.NamedRuleWithOperations{{RuleWithOperations: admission.RuleWithOperations{Rule: rule}}},
			},
			Validations: []admission.Validation{{Expression: expression}},
		},
	}
}

// onlyData gives every kind the one field `data` of a ConfigMap.
type onlyData struct{}

func (onlyData) ResolveSchema(schema.GroupVersionKind) (*spec.Schema, error) {
	return new(spec.Schema).Typed("object", "").SetProperty("data", *spec.MapProperty(spec.StringProperty())), nil
}
