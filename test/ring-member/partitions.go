// The ring of Kafka's partitions, as Mimir has it. There is no broker.
package main

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/grafana/dskit/kv"
	"github.com/grafana/dskit/ring"
	"github.com/grafana/dskit/services"
)

const partitionsKey = "ingester-partitions"

func (m *member) partitionStore() kv.Client {
	return must(kv.NewClient(m.ingester.RingConfig.KVStore, ring.GetPartitionRingCodec(), nil, logger))
}

// An owner stays in its partition when it stops.
func (m *member) newOwner() services.Service {
	config := ring.PartitionInstanceLifecyclerConfig{
		PartitionID:              int32(must(strconv.Atoi(m.name[strings.LastIndex(m.name, "-")+1:]))),
		InstanceID:               m.name,
		WaitOwnersCountOnPending: 1,
		PollingInterval:          time.Second,
	}
	return ring.NewPartitionInstanceLifecycler(config, partitionsKey, partitionsKey, m.partitionStore(), logger, m.metrics)
}

func (m *member) newPartitionReader(ingesters *ring.Ring) services.Service {
	store := m.partitionStore()
	watcher := ring.NewPartitionRingWatcher(partitionsKey, partitionsKey, store, logger, m.metrics)
	editor := ring.NewPartitionRingEditor(partitionsKey, store)
	m.pages.Handle("/ingester/partition-ring", ring.NewPartitionRingPageHandler(watcher, editor))

	// Whether dskit finds an owner for each partition. No product has this page.
	owners := ring.NewPartitionInstanceRing(watcher, ingesters, m.ingester.RingConfig.HeartbeatTimeout)
	m.pages.HandleFunc("/queries", func(w http.ResponseWriter, _ *http.Request) {
		sets, err := owners.GetReplicationSetsForOperation(ring.Read)
		fmt.Fprintln(w, len(sets), err)
	})
	return watcher
}
