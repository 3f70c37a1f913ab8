package consumer

import (
	"context"
	"errors"
	"path"
	"strconv"
	"sync/atomic"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.uber.org/zap"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/etcd3"
	etcdfeature "k8s.io/apiserver/pkg/storage/feature"
	upstream "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
	gatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/utils/clock"
)

const podsKey = "/pods/"

var (
	pods      = schema.GroupResource{Resource: "pods"}
	versioner = storage.APIObjectVersioner{}
	codec     = jsonCodec()
)

// One of the tests stores a value with leading white space, which only JSON allows.
func jsonCodec() runtime.Codec {
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.SchemeGroupVersion)
	utilruntime.Must(errors.Join(example.AddToScheme(scheme), examplev1.AddToScheme(scheme)))
	return serializer.NewCodecFactory(scheme).LegacyCodec(examplev1.SchemeGroupVersion)
}

func newPod() runtime.Object     { return &example.Pod{} }
func newPodList() runtime.Object { return &example.PodList{} }

func revisionOf(resourceVersion string) int64 {
	revision, _ := strconv.ParseInt(resourceVersion, 10, 64)
	return revision
}

func setFeature(t *testing.T, feature featuregate.Feature, isEnabled bool) {
	gatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, feature, isEnabled)
}

// fixture is an empty store of pods on the three members. It serves through the watch cache once it has one.
type fixture struct {
	storage.Interface
	store       storage.Interface
	cache       *cacher.Cacher
	client      *kubernetes.Client
	pathPrefix  string
	reads       *upstream.KVRecorder
	lists       *upstream.KubernetesRecorder
	transformer *replaceableTransformer
	// Whether the watch cache expects keys without a namespace.
	isClusterScoped atomic.Bool
}

func connect(t *testing.T, urls ...string) *kubernetes.Client {
	client, err := kubernetes.New(clientv3.Config{Endpoints: urls, Logger: zap.NewNop()})
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

func newFixture(t *testing.T, pathPrefix string) *fixture {
	client := connect(t, endpoints...)
	must(t, retry(func(ctx context.Context) error {
		_, err := client.Delete(ctx, "/", clientv3.WithPrefix())
		return err
	}))
	f := &fixture{client: client, pathPrefix: pathPrefix, transformer: &replaceableTransformer{}}
	f.transformer.set(newPrefixTransformer())
	f.lists = upstream.NewKubernetesRecorder(client.Kubernetes)
	f.reads = upstream.NewKVRecorder(client.KV, f.lists)
	client.Kubernetes, client.KV = f.lists, f.reads

	compactor := etcd3.NewCompactor(client.Client, 0, clock.RealClock{}, nil)
	t.Cleanup(compactor.Stop)
	// Each object has a lease of its own, so that it can be lost alone.
	leases := etcd3.LeaseManagerConfig{ReuseDurationSeconds: 0, MaxObjectCount: 1}
	decoder := etcd3.NewDefaultDecoder(codec, versioner)
	store, err := etcd3.New(client, compactor, codec, newPod, newPodList, pathPrefix, podsKey, pods, f.transformer, leases, decoder, versioner)
	must(t, err)
	t.Cleanup(store.Close)
	f.store = store
	if utilfeature.DefaultFeatureGate.Enabled(features.AllowUnsafeMalformedObjectDeletion) {
		f.store = etcd3.NewStoreWithUnsafeCorruptObjectDeletion(store, pods)
	}
	f.Interface = f.store
	eventually(t, "Kubernetes trusts the members' progress notifications", func() bool {
		return etcdfeature.DefaultFeatureSupportChecker.Supports(storage.RequestWatchProgress)
	})
	return f
}

func (f *fixture) addCache(t *testing.T) *fixture {
	// Otherwise a cache that gets no progress notification reads from the store, and no test notices.
	setFeature(t, features.ConsistentListFromCacheSkipTimeoutFallback, true)
	cache, err := cacher.NewCacherFromConfig(cacher.Config{
		Storage:             f.store,
		Versioner:           versioner,
		GroupResource:       pods,
		EventsHistoryWindow: cacher.DefaultEventFreshDuration,
		ResourcePrefix:      podsKey,
		KeyFunc:             f.cacheKeyOf,
		GetAttrsFunc:        attributesOf,
		NewFunc:             newPod,
		NewListFunc:         newPodList,
		Codec:               codec,
	})
	must(t, err)
	t.Cleanup(cache.Stop)
	delegator := cacher.NewCacheDelegator(cache, f.store)
	t.Cleanup(delegator.Stop)
	eventually(t, "the watch cache is ready", cache.Ready)
	f.Interface, f.cache = delegator, cache
	return f
}

func keyOf(pod *example.Pod) string {
	return podsKey + pod.Namespace + "/" + pod.Name
}

func (f *fixture) cacheKeyOf(object runtime.Object) (string, error) {
	pod := object.(*example.Pod)
	if f.isClusterScoped.Load() {
		return podsKey + pod.Name, nil
	}
	return keyOf(pod), nil
}

func attributesOf(object runtime.Object) (labels.Set, fields.Set, error) {
	pod := object.(*example.Pod)
	return pod.Labels, fields.Set{
		"metadata.name":      pod.Name,
		"metadata.namespace": pod.Namespace,
		"spec.nodeName":      pod.Spec.NodeName,
	}, nil
}

// advance makes one revision that changes no pod.
func (f *fixture) advance(ctx context.Context, t *testing.T) int64 {
	response, err := f.client.Put(ctx, "/unrelated", "")
	must(t, err)
	return response.Header.Revision
}

// compact compacts as the API server does, which makes one revision.
func (f *fixture) compact(ctx context.Context, t *testing.T, resourceVersion string) {
	revision := revisionOf(resourceVersion)
	last, err := f.client.KV.Get(ctx, "compact_rev_key")
	must(t, err)
	var version int64
	if len(last.Kvs) > 0 {
		version = last.Kvs[0].Version
	}
	_, _, _, err = etcd3.Compact(ctx, f.client.Client, version, revision)
	must(t, err)
	// A watch may begin on any member, and only a linearizable read makes that member catch up.
	for _, url := range endpoints {
		_, err := connect(t, url).KV.Get(ctx, "/unrelated")
		must(t, err)
	}
	eventually(t, "the store knows of the compaction", func() bool { return f.store.CompactRevision() == revision })
	if f.cache != nil {
		must(t, f.cache.Compact(resourceVersion))
	}
}

func (f *fixture) checkStored(ctx context.Context, t *testing.T, key string) {
	response, err := f.client.KV.Get(ctx, f.pathPrefix+key)
	must(t, err)
	if len(response.Kvs) != 1 {
		t.Fatalf("%s is not stored", key)
	}
	data, _, err := newPrefixTransformer().TransformFromStorage(ctx, response.Kvs[0].Value, value.DefaultContext(key))
	must(t, err)
	object, err := runtime.Decode(codec, data)
	must(t, err)
	if name := object.(*example.Pod).Name; name != path.Base(key) {
		t.Fatalf("%s holds the pod %s", key, name)
	}
}

func newPrefixTransformer() *upstream.PrefixTransformer {
	return upstream.NewPrefixTransformer([]byte("stored:"), false)
}

func (f *fixture) UpdatePrefixTransformer(modify upstream.PrefixTransformerModifier) func() {
	return f.transformer.set(modify(newPrefixTransformer()))
}

func (f *fixture) UpdateTransformer(modify upstream.TransformerModifier) func() {
	return f.transformer.set(modify(newPrefixTransformer()))
}

// setUnreadable makes every stored value appear corrupt, or sound again.
func (f *fixture) setUnreadable(isUnreadable bool) {
	if isUnreadable {
		f.transformer.set(unreadable())
	} else {
		f.transformer.set(newPrefixTransformer())
	}
}

func unreadable() value.Transformer {
	return etcd3.WithCorruptObjErrorHandlingTransformer(upstream.NewPrefixTransformer([]byte("other:"), false))
}

// corruptionError returns an error of the private type by which the store knows a corrupt object.
func corruptionError() error {
	_, _, err := unreadable().TransformFromStorage(context.Background(), nil, value.DefaultContext(""))
	return err
}

// replaceableTransformer lets a test change how a running store encodes values.
type replaceableTransformer struct {
	current atomic.Pointer[value.Transformer]
}

func (r *replaceableTransformer) set(next value.Transformer) (undo func()) {
	previous := r.current.Swap(&next)
	return func() { r.current.Store(previous) }
}

func (r *replaceableTransformer) TransformFromStorage(ctx context.Context, data []byte, about value.Context) ([]byte, bool, error) {
	return (*r.current.Load()).TransformFromStorage(ctx, data, about)
}

func (r *replaceableTransformer) TransformToStorage(ctx context.Context, data []byte, about value.Context) ([]byte, error) {
	return (*r.current.Load()).TransformToStorage(ctx, data, about)
}
