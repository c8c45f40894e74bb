// The load that a group of replicas expects from its clients. Default timers and batch sizes are derived from it.
//
// Timers follow the most requests that the workload offers in any period, and not the number of sessions. Otherwise a
// limit of 1,000 sessions would lengthen every timeout, even if a client used only one. The longest queue follows as in
// network calculus: if 1 s can bring 1.3 s of work, and no period has a larger excess, a request waits for at most
// 0.3 s. Timers allow for a bounded number of open requests, because no timeout suits an overload. A client still sends
// the requests beyond that number at once. If they waited in the client, a run under a lasting fault would measure the
// client.
//
// A leader's timeout covers one fault-free view with the largest batch, and never a backlog. A timer that covered every
// open request would grow much faster than the load, and would decide the cost of each fault. A timeout that followed
// measured view times would differ between replicas, and a Byzantine leader could raise it. One that always covered the
// full batch would double the cost of a crash in light runs, which never propose such a batch. The price is that the
// timeout rises with the load, from 1 s to about 2 s.
//
// The timeouts of PBFT, Mysticeti and Raft allow for the queue on a loaded link. With half of that allowance, 2% loss
// deposes healthy PBFT primaries. Closed loops keep batches of a quarter of the timeout, because a long closed loop
// adapts to any batch size.
//
// Derived timers do not depend on the weights of a group with stake. With `certificates: list`, they allow for a
// signature from every member.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/roster.hpp"

namespace conclave {

struct ClientLoad {
  /// The size of the largest request.
  std::uint64_t request_bytes = 0;
  /// Requests that the offered load keeps outstanding at once, as far as timers allow for them; at least 1.
  std::uint64_t sessions = 1;
  /// The time until the slowest client's request has reached every replica.
  Duration request_broadcast{};
  /// The time for one replica to receive and verify the requests that arrive together, without latency. Without an open
  /// loop, one request of every session arrives at once.
  Duration burst{};
  /// The time for one replica to receive and verify the requests that queue at it without a fault.
  Duration queue{};
  /// The time for the disks to write the requests of open loops that arrive together.
  Duration writing{};
  /// The mean size of a request, in the group of clients in which that mean is highest.
  std::uint64_t mean_request_bytes = 0;
  /// The most sessions that the clients can open, for example during a long fault.
  std::uint64_t sessions_max = 0;
  /// The number of requests of open loops that batch() makes room for; see ViewBatches.
  std::uint64_t per_round = 0;
  /// The cost of relaying, if a layer relays the leader's large proposals.
  std::optional<BulkEstimate> bulk{};
  /// The size up to which the timers must let a proposal grow, so that such a layer relays it.
  std::uint64_t direct_bytes = 0;
  /// True if some requests arrive whether or not earlier ones have completed.
  bool open_loop = false;
  /// The part of `sessions` that belongs to no open loop.
  std::uint64_t closed_sessions = 0;
  /// The share of the busiest link, connection, processor or disk that open loops take while their mean rate is
  /// highest. It is limited, because no timer suits an overload.
  double utilisation = 0;
  /// The rate of the requests of open loops, reduced in proportion if `utilisation` is limited.
  double arrivals_per_s = 0;
  /// The mean size of the requests of open loops.
  std::uint64_t arrival_bytes = 0;
  /// The latency of a request at `utilisation`, without faults.
  Duration latency_under_open_loops{};
  /// The part of a batch with all closed loops that TCP sends in slow start.
  std::uint64_t slow_start_bytes = 0;
  /// The costs of the group's `execution` if its `lag` makes ordering wait for them, and otherwise zero.
  Duration wait_per_block{};
  Duration wait_per_request{};
  /// The most requests that can then wait for one block, also in an overload.
  std::uint64_t backlog = 0;

  /// The time for which the execution of a block with at most this many requests holds up the ordering.
  Duration execution_wait(std::uint64_t requests_max) const;
  /// A copy of this load whose batch() includes `slow_start_bytes`.
  ClientLoad in_slow_start() const;
  /// The largest batch that a leader proposes, given its limits. Without a byte limit this is a single request or
  /// `per_round` of them, because the limit is then derived from the timers and not the other way round.
  MessageEstimate batch(std::uint64_t requests_max, const std::optional<ByteCount>& bytes_max) const;
  /// The time in which a proposal of at most this size reaches all replicas.
  Duration proposing(const PathEstimate& peers, MessageEstimate proposal) const;
};

/// The time of a fault-free view, from the start of its timer, if its proposal has this batch.
using ViewTime = std::function<Duration(MessageEstimate batch)>;

/// The batches of a fault-free view at the offered load. Retransmission timers cover the usual one, and the leader's
/// timeout covers the full one. Without an open loop both are ClientLoad::batch.
///
/// A usual batch holds the requests that arrive during one view, so a view that takes L when it is empty takes
/// L / (1 - utilisation). A full batch does not depend on the rate: it is so large that L costs little throughput.
class ViewBatches {
 public:
  /// `concurrent` proposals share the load. Each view also waits for ClientLoad::execution_wait().
  ViewBatches(const ClientLoad& load, std::uint64_t requests_max, const std::optional<ByteCount>& bytes_max,
              ViewTime view_time, std::uint64_t concurrent = 1);

  MessageEstimate usual() const { return usual_; }
  MessageEstimate full() const { return full_; }
  Duration usual_view() const { return view_time_(usual_); }
  Duration full_view() const { return view_time_(full_); }
  /// The batch that every view must have room for: the largest request, or a `batch_bytes` that is set.
  MessageEstimate least() const;
  /// The leader's timeout for views that begin `start` late, and of which it does not cover the last part `untimed`.
  Duration leader_timeout(Duration start, Duration untimed = {}) const;

  /// Enlarges the batches to the requests of all sessions if such a view outlasts both `timeout` and leader_timeout()
  /// in TCP's slow start, in which a leader that rotates begins each turn.
  void allow_for_slow_start(Duration timeout, Duration start, Duration untimed = {});

  /// Sets an absent `batch_bytes` to the size that a leader can send to all replicas in `time`. Under an open loop it
  /// is at least three usual batches, up to a full one, and the size for the protocol's plain default of `time`. Only
  /// if such a view would be longer than `view_max`, which follows from a timeout that the user has set, is it cut,
  /// with a note.
  void derive_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time,
                          Duration plain_time, Duration view_max, Derivation& derivation) const;

 private:
  MessageEstimate batch_of(double arrivals) const;

  ClientLoad load_;
  std::uint64_t requests_max_;
  std::optional<ByteCount> bytes_max_;
  ViewTime ordering_time_;
  ViewTime view_time_;  ///< It adds the wait for the executor to `ordering_time_`.
  std::uint64_t concurrent_;
  MessageEstimate usual_, full_;
};

/// Counts the groups of `consensus_client` that use these replicas, and the replicas' own workload.
ClientLoad client_load(const Deployment& deployment, const Group& replicas);

/// The load from which the deployment's own replicas derive their timers. If the user has set the leader timeout, it
/// has no margin for faults, so that only a value that fails without faults gets a warning.
ClientLoad load_for_timers(const Deployment& deployment, const Derivation& derivation);

/// True if the deployment's own clients issue each request when it is offered, unless their `outstanding` is set.
bool is_open_loop(const Deployment& deployment, const Group& replicas);

/// The open requests of one such client that derived timers allow for, and 1 for any other client. It limits no offer.
std::uint32_t default_sessions(const Deployment& deployment, const Group& replicas);

/// The agents that send requests to these replicas.
std::uint64_t client_count(const Deployment& deployment, const Group& replicas);

/// The longest wait at the leader's busiest resource that open loops without `outstanding` cause, also in an overload.
Duration longest_backlog(const Deployment& deployment, const Group& replicas);
/// The longest such wait at the leader's processor, where its timers wait too. An executor with a `lag` holds it up.
Duration longest_processor_backlog(const Deployment& deployment, const Group& replicas);

/// The time in which a replica processes a further copy of a request. A leader that alone keeps requests verifies it.
Duration duplicate_cost(const Deployment& deployment, const Group& replicas);

/// Raises a limit on the requests in a batch, unless it is set, until only `batch_bytes` and the time for their
/// signatures and their execution limit a batch. `concurrent` batches share that time.
void derive_request_limit(std::string_view option, std::uint32_t& limit, const Deployment& deployment,
                          const Derivation& derivation, std::uint32_t concurrent = 1);

/// Returns the path without its latency, which leaves the time spent on links and processors.
PathEstimate without_latency(PathEstimate path);

/// The bytes that a link carries in this time; the maximum if bandwidth is unlimited.
std::uint64_t bytes_within(Bandwidth bandwidth, Duration time);

/// The bytes that one receiver takes in this time, as far as the socket buffers of TCP or its processor limit them.
std::uint64_t bytes_on_connection(const PathEstimate& path, Duration time);

/// The bytes that a typical TCP connection carries in this time at this loss rate, and at least an initial
/// window: the throughput equation of Padhye et al. (1998). Without loss it is the maximum.
std::uint64_t bytes_despite_loss(const PathEstimate& path, double loss, Duration time);

/// Sets an absent `batch_bytes` to the size that a leader can send to all replicas in `time`.
void derive_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time);
/// Sets an absent `batch_bytes` for a leader whose large proposals a layer may relay. The size is then at least that of
/// which the layer carries `concurrent` proposals in `time`.
void derive_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time,
                        const std::optional<BulkEstimate>& bulk, std::uint64_t concurrent = 1);
/// Sets an absent `batch_bytes` for links without such a layer, of whose bandwidth a leader has only `share`, and whose
/// lossy connections carry only `despite_loss` bytes in time. A note says if that size can limit `load`.
void derive_carried_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time,
                                double share, std::uint64_t despite_loss, const ClientLoad& load,
                                Derivation& derivation);

/// The time without progress after which a replica retransmits: 1.5 times a view with a usual batch.
Duration retransmission_period(Duration usual_view);

/// Sets an absent `resend` to half of `timeout` and at least a round trip. Under an open loop, where `timeout` covers a
/// full batch, it is at most the retransmission period or its plain default.
void derive_resend(std::optional<Duration>& resend, Duration timeout, Duration usual_view, const ClientLoad& load,
                   const PathEstimate& peers);

/// The longest view that a leader's timeout allows, with a reserve of a quarter, if the view begins `start` late.
inline Duration longest_view(Duration timeout, Duration start) {
  return timeout - timeout / 4 - start;
}

/// The timeout that covers `time`, which was estimated with ClientLoad::batch. A derived `batch_bytes` lets several
/// sessions fill a batch that takes up to a quarter of the timeout, so that quarter is added.
Duration with_derived_batch(Duration time, const ClientLoad& load, const std::optional<ByteCount>& batch_bytes);

/// Keeps a default `timeout_max` above `timeout`, and warns if the user's own limit cuts the user's `timeout`.
void derive_timeout_max(Duration& timeout_max, Duration timeout, Derivation& derivation);

/// Notes that the stated `option` has a `value` that the default of `limit` cuts to `allowed`.
void note_capped_option(std::string_view option, std::uint64_t value, std::string_view limit, std::uint64_t allowed,
                        Derivation& derivation);

/// Like note_capped_option() for a limit on the requests in a batch, if the clients can offer more than a derived
/// `batch_bytes` holds.
void note_capped_batch(std::string_view option, std::uint64_t requests, const std::optional<ByteCount>& batch_bytes,
                       const ClientLoad& load, Derivation& derivation);

}  // namespace conclave
