// Runs the tests that k8s.io/apiserver exports for implementations of its storage interface.
package consumer

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"k8s.io/apiserver/pkg/features"
	upstream "k8s.io/apiserver/pkg/storage/testing"
)

// A check calls open once, after it has set the feature gates that it needs.
type check func(t *testing.T, open opener)
type opener func(pathPrefix string) *fixture

func with(run func(context.Context, *testing.T, *fixture)) check {
	return func(t *testing.T, open opener) { run(t.Context(), t, open("")) }
}

// plain adapts a test that takes only the store, as any of the interfaces that the fixture implements.
func plain[Store any](run func(context.Context, *testing.T, Store)) check {
	return with(func(ctx context.Context, t *testing.T, f *fixture) { run(ctx, t, any(f).(Store)) })
}

// followedBy adapts a test that takes one more argument.
func followedBy[Store, Argument any](run func(context.Context, *testing.T, Store, Argument), argument Argument) check {
	return plain(func(ctx context.Context, t *testing.T, store Store) { run(ctx, t, store, argument) })
}

var onBothLayers = map[string]check{
	"ConditionalDelete":                          plain(upstream.RunTestConditionalDelete),
	"CreateWithKeyExist":                         plain(upstream.RunTestCreateWithKeyExist),
	"CreateWithTTL":                              plain(upstream.RunTestCreateWithTTL),
	"DelayedWatchDelivery":                       plain(upstream.RunTestDelayedWatchDelivery),
	"DeleteTriggerWatch":                         plain(upstream.RunTestDeleteTriggerWatch),
	"DeleteWithConflict":                         plain(upstream.RunTestDeleteWithConflict),
	"DeleteWithSuggestion":                       plain(upstream.RunTestDeleteWithSuggestion),
	"DeleteWithSuggestionAndConflict":            plain(upstream.RunTestDeleteWithSuggestionAndConflict),
	"DeleteWithSuggestionOfDeletedObject":        plain(upstream.RunTestDeleteWithSuggestionOfDeletedObject),
	"Get":                                        plain(upstream.RunTestGet),
	"GetListRecursivePrefix":                     plain(upstream.RunTestGetListRecursivePrefix),
	"GuaranteedUpdateWithConflict":               plain(upstream.RunTestGuaranteedUpdateWithConflict),
	"GuaranteedUpdateWithSuggestionAndConflict":  plain(upstream.RunTestGuaranteedUpdateWithSuggestionAndConflict),
	"GuaranteedUpdateWithTTL":                    plain(upstream.RunTestGuaranteedUpdateWithTTL),
	"KeySchema":                                  plain(upstream.RunTestKeySchema),
	"ListContinuation":                           followedBy(upstream.RunTestListContinuation, nil),
	"ListContinuationWithFilter":                 followedBy(upstream.RunTestListContinuationWithFilter, nil),
	"ListPaging":                                 plain(upstream.RunTestListPaging),
	"NamespaceScopedList":                        plain(upstream.RunTestNamespaceScopedList),
	"NamespaceScopedWatch":                       plain(upstream.RunTestNamespaceScopedWatch),
	"PreconditionalDeleteWithOnlySuggestionPass": plain(upstream.RunTestPreconditionalDeleteWithOnlySuggestionPass),
	"PreconditionalDeleteWithSuggestion":         plain(upstream.RunTestPreconditionalDeleteWithSuggestion),
	"SendInitialEventsBackwardCompatibility":     plain(upstream.RunSendInitialEventsBackwardCompatibility),
	"UnconditionalDelete":                        plain(upstream.RunTestUnconditionalDelete),
	"ValidateDeletionWithOnlySuggestionValid":    plain(upstream.RunTestValidateDeletionWithOnlySuggestionValid),
	"ValidateDeletionWithSuggestion":             plain(upstream.RunTestValidateDeletionWithSuggestion),
	"Watch":                                      plain(upstream.RunTestWatch),
	"WatchDeleteEventObjectHaveLatestRV":         plain(upstream.RunTestWatchDeleteEventObjectHaveLatestRV),
	"WatchFromNonZero":                           plain(upstream.RunTestWatchFromNonZero),
	"WatchInitializationSignal":                  plain(upstream.RunTestWatchInitializationSignal),
	"WatchListMatchSingle":                       plain(upstream.RunWatchListMatchSingle),
	"WatchSemanticInitialEventsExtended":         plain(upstream.RunWatchSemanticInitialEventsExtended),
	"WatcherTimeout":                             plain(upstream.RunTestWatcherTimeout),

	"ClusterScopedWatch": with(func(ctx context.Context, t *testing.T, f *fixture) {
		f.isClusterScoped.Store(true)
		upstream.RunTestClusterScopedWatch(ctx, t, f)
	}),
	"CompactRevision": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestCompactRevision(ctx, t, f, f.advance, func(ctx context.Context, t *testing.T, at string) {
			f.compact(ctx, t, at)
			// The watch cache looks every 15 s.
			eventually(t, "the compaction is noticed", func() bool { return f.CompactRevision() == revisionOf(at) })
		})
	}),
	"ConsistentList": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestConsistentList(ctx, t, f, f.advance, f.cache != nil, true, f.cache != nil)
	}),
	"Create": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestCreate(ctx, t, f, f.checkStored)
	}),
	"DeleteWithSuggestionAndMissingExpectedTransformOrDecodeError": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestDeleteWithSuggestionAndMissingExpectedTransformOrDecodeError(ctx, t, f)
	}),
	"GetListNonRecursive": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestGetListNonRecursive(ctx, t, f.advance, f)
	}),
	"List": func(t *testing.T, open opener) {
		// The test compares the requests to etcd with ones that have this prefix.
		f := open("/registry")
		upstream.RunTestList(t.Context(), t, f, f.compact, f.cache != nil, f.lists)
	},
	"Stats": with(func(ctx context.Context, t *testing.T, f *fixture) {
		// The watch cache turns the estimate of sizes on.
		upstream.RunTestStats(ctx, t, f, codec, f.transformer, f.cache != nil)
	}),
	"WatchDispatchBookmarkEvents": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestWatchDispatchBookmarkEvents(ctx, t, f, f.cache != nil)
	}),
	"WatchSemantics": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunWatchSemantics(ctx, t, newPatientStore(t, f))
	}),
}

// Most of these change the encoding under a running store, which would disturb a watch cache.
var onStore = map[string]check{
	"GetListWithErrorAggregation":       followedBy(upstream.RunTestGetListWithErrorAggregation, corruptionError()),
	"GuaranteedUpdateChecksStoredData":  plain(upstream.RunTestGuaranteedUpdateChecksStoredData),
	"ListResourceVersionMatch":          plain(upstream.RunTestListResourceVersionMatch),
	"TransformationFailure":             plain(upstream.RunTestTransformationFailure),
	"WatchContextCancel":                plain(upstream.RunTestWatchContextCancel),
	"WatchError":                        plain(upstream.RunTestWatchError),
	"WatchErrorIsBlockingFurtherEvents": plain(upstream.RunWatchErrorIsBlockingFurtherEvents),
	"WatchWithUnsafeDelete":             followedBy(upstream.RunTestWatchWithUnsafeDelete, corruptionError()),

	// Its 1,000 writes, one after the other, take too long to repeat them for the watch cache.
	"ListPaginationRareObject": followedBy(upstream.RunTestListPaginationRareObject, nil),
	"DeleteExpectedTransformOrDecodeError": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestDeleteExpectedTransformOrDecodeError(ctx, t, f, f.setUnreadable)
	}),
	"DeleteWithConflictAndMissingExpectedTransformOrDecodeError": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestDeleteWithConflictAndMissingExpectedTransformOrDecodeError(ctx, t, f, f.setUnreadable)
	}),
	"GetListWithoutErrorAggregation": func(t *testing.T, open opener) {
		setFeature(t, features.AllowUnsafeMalformedObjectDeletion, false)
		upstream.RunTestGetListWithoutErrorAggregation(t.Context(), t, open(""), corruptionError())
	},
	"GuaranteedUpdate": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestGuaranteedUpdate(ctx, t, f, f.checkStored)
	}),
	// The watch cache ignores the limit of a list at revision 0.
	"ListInconsistentContinuation": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestListInconsistentContinuation(ctx, t, f, f.compact)
	}),
	"WatchFromZero": with(func(ctx context.Context, t *testing.T, f *fixture) {
		upstream.RunTestWatchFromZero(ctx, t, f, f.compact)
	}),
}

var onCache = map[string]check{
	"WatchBookmarksWithCorrectResourceVersion": plain(upstream.RunTestOptionalWatchBookmarksWithCorrectResourceVersion),
	// Only its own package can discard the cache's events. Without a compaction, the test skips its second half.
	"WatchFromZero": followedBy(upstream.RunTestWatchFromZero, nil),
}

// The checks count revisions and compact, so they run one after the other.
func runChecks(t *testing.T, hasCache bool, groups ...map[string]check) {
	for _, checks := range groups {
		for _, name := range slices.Sorted(maps.Keys(checks)) {
			t.Run(name, func(t *testing.T) {
				checks[name](t, func(pathPrefix string) *fixture {
					if hasCache {
						return newFixture(t, pathPrefix).addCache(t)
					}
					return newFixture(t, pathPrefix)
				})
			})
		}
	}
}

func TestStore(t *testing.T) { runChecks(t, false, onBothLayers, onStore) }
func TestCache(t *testing.T) { runChecks(t, true, onBothLayers, onCache) }

// Before 1.37, Kubernetes lists with Range.
func TestStoreWithoutStreams(t *testing.T) {
	setFeature(t, features.EtcdRangeStream, false)
	lists := maps.Clone(onBothLayers)
	maps.DeleteFunc(lists, func(name string, _ check) bool { return !strings.HasPrefix(name, "List") })
	runChecks(t, false, lists)
}

func TestProgressNotify(t *testing.T) {
	f := newFixture(t, "")
	upstream.RunOptionalTestProgressNotify(t.Context(), t, f, f.advance)
}
