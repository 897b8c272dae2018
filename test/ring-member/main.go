// A member of a ring, made of Grafana's dskit with the keys, pages and defaults of Mimir or Loki. It stores no data.
// Besides the flags below, it has those of dskit: -memberlist.*, -ingester.*, -distributor.* and -ring.*.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"hash/crc32"
	"net"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/go-kit/log"
	"github.com/grafana/dskit/dns"
	"github.com/grafana/dskit/kv"
	"github.com/grafana/dskit/kv/codec"
	"github.com/grafana/dskit/kv/memberlist"
	"github.com/grafana/dskit/ring"
	"github.com/grafana/dskit/services"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

type product struct {
	httpPort, ingestersPage, metricsPrefix string
	heartbeat                              time.Duration
}

var products = map[string]product{
	"mimir": {"8080", "/ingester/ring", "cortex_", 15 * time.Second},
	"loki":  {"3100", "/ring", "loki_", 5 * time.Second},
}

const grpcPort = 9095

var logger = log.With(log.NewLogfmtLogger(log.NewSyncWriter(os.Stderr)), "ts", log.DefaultTimestampUTC)

type member struct {
	product
	name, ip string
	hasKafka bool
	gossip   memberlist.KVConfig
	ingester ring.LifecyclerConfig
	pages    *http.ServeMux
	metrics  prometheus.Registerer
}

func main() {
	m := member{pages: http.NewServeMux()}
	productName := flag.String("product", "mimir", "mimir or loki")
	target := flag.String("target", "ingester,distributor", "the components to run")
	flag.StringVar(&m.name, "name", "", "the host name")
	flag.StringVar(&m.ip, "ip", "", "the address to listen on")
	flag.BoolVar(&m.hasKafka, "kafka", false, "have Mimir's partitions; an ingester owns the one whose number ends its name")
	heartbeat := flag.Duration("heartbeat", 0, "the time between heartbeats, instead of the product's default")
	m.gossip.RegisterFlags(flag.CommandLine)
	m.ingester.RegisterFlagsWithPrefix("ingester.", flag.CommandLine, logger)
	flag.Parse()

	if m.product = products[*productName]; m.httpPort == "" || m.name == "" || m.ip == "" {
		check(fmt.Errorf("give -name, -ip and a known -product"))
	}
	m.heartbeat = cmp.Or(*heartbeat, m.heartbeat)
	registry := prometheus.NewRegistry()
	m.metrics = prometheus.WrapRegistererWithPrefix(m.metricsPrefix, registry)
	m.pages.Handle("/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))

	parts := []services.Service{m.newGossip()}
	if strings.Contains(*target, "distributor") {
		parts = append(parts, m.newDistributor()...)
	}
	if strings.Contains(*target, "ingester") {
		parts = append(parts, m.newIngester(!strings.Contains(*target, "distributor")))
		if m.hasKafka {
			parts = append(parts, m.newOwner())
		}
	}

	stopped, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	for _, part := range parts {
		check(services.StartAndAwaitRunning(context.Background(), part))
	}
	go func() { check(http.ListenAndServe(net.JoinHostPort(m.ip, m.httpPort), m.pages)) }()

	<-stopped.Done()
	for _, part := range slices.Backward(parts) {
		check(services.StopAndAwaitTerminated(context.Background(), part))
	}
}

func (m *member) newGossip() services.Service {
	m.gossip.NodeName = m.name
	m.gossip.AdvertiseAddr = m.ip
	m.gossip.TCPTransport.BindAddrs = []string{m.ip}
	m.gossip.Codecs = []codec.Codec{ring.GetCodec(), ring.GetPartitionRingCodec()}

	resolver := dns.NewProvider(dns.GolangResolverType, 0, logger, m.metrics)
	gossip := memberlist.NewKVInitService(&m.gossip, logger, resolver, m.metrics)
	m.pages.Handle("/memberlist", gossip)

	m.ingester.RingConfig.KVStore.Store = "memberlist"
	m.ingester.RingConfig.KVStore.MemberlistKV = gossip.GetMemberlistKV
	return gossip
}

func (m *member) newIngester(servesPage bool) services.Service {
	config := m.ingester
	config.ID, config.ListenPort, config.HeartbeatPeriod = m.name, grpcPort, m.heartbeat
	if config.Addr == "" {
		config.Addr = m.ip
	}

	ingester := must(ring.NewLifecycler(config, nil, "ingester", "ring", false, logger, m.metrics))
	if servesPage {
		m.pages.Handle(m.ingestersPage, ingester)
	}
	return ingester
}

// A distributor reads the ingesters' ring, and is an instance in the distributors' own.
func (m *member) newDistributor() []services.Service {
	config := m.ingester.RingConfig
	ingesters := must(ring.New(config, "ingester", "ring", logger, m.metrics))
	distributors := must(ring.New(config, "distributor", "distributor", logger, m.metrics))
	m.pages.Handle(m.ingestersPage, ingesters)
	m.pages.Handle("/distributor/ring", distributors)
	m.pages.HandleFunc("/writes", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, goodWrites(ingesters)) })

	factor := prometheus.NewGauge(prometheus.GaugeOpts{Name: "distributor_replication_factor"})
	factor.Set(float64(config.ReplicationFactor))
	m.metrics.MustRegister(factor)

	own := ring.BasicLifecyclerConfig{
		ID:               m.name,
		Addr:             net.JoinHostPort(m.ip, strconv.Itoa(grpcPort)),
		HeartbeatPeriod:  m.heartbeat,
		HeartbeatTimeout: config.HeartbeatTimeout,
		NumTokens:        1,
	}
	store := must(kv.NewClient(config.KVStore, ring.GetCodec(), nil, logger))
	delegate := ring.NewLeaveOnStoppingDelegate(ring.NewInstanceRegisterDelegate(ring.ACTIVE, 1), logger)
	entry := must(ring.NewBasicLifecycler(own, "distributor", "distributor", store, delegate, logger, m.metrics))
	if m.hasKafka {
		return []services.Service{ingesters, distributors, entry, m.newPartitionReader(ingesters)}
	}
	return []services.Service{ingesters, distributors, entry}
}

// For how many of 1,000 writes dskit finds enough replicas. The tests take that as the truth; no product has this page.
func goodWrites(ingesters *ring.Ring) (count int) {
	for series := range 1000 {
		token := crc32.ChecksumIEEE([]byte(strconv.Itoa(series)))
		if _, err := ingesters.Get(token, ring.WriteNoExtend, nil, nil, nil); err == nil {
			count++
		}
	}
	return count
}

func must[Value any](value Value, err error) Value {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
