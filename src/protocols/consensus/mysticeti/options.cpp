// The options of Mysticeti, and the defaults that follow from the deployment.

#include "protocols/consensus/mysticeti/options.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <limits>
#include <string>

#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/mysticeti/validator.hpp"

namespace conclave {

const ParamTable& MysticetiOptions::params() {
  using Options = MysticetiOptions;
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  constexpr ByteCount kFillerMost{std::numeric_limits<std::uint32_t>::max()};
  static const auto table =
      Params<Options>()
          .add("timeout", &Options::timeout,
               "wait for the leaders' blocks and their votes, once a round has a quorum. If not set, at least twice "
               "the estimated time of a round, plus a round trip",
               {.least = kLeast})
          .add("round_delay", &Options::round_delay,
               "minimum time between two blocks of a validator, unless it has fallen behind")
          .add("fetch_delay", &Options::fetch_delay,
               "wait for the missing parents of a block before they are requested; it can take twice as long. If not "
               "set, at least the time that a broadcast occupies a link, plus a quarter of the largest latency",
               {.least = kLeast})
          .add("resend", &Options::resend,
               "time without a new block of its own after which a validator with open requests asks its peers for "
               "blocks. If not set, at least twice the estimated time of a round",
               {.least = kLeast})
          .add("retransmit", &Options::retransmit,
               "`paced`: `resend` starts when the link is idle and grows with each retry; answers have a byte limit, "
               "and a congested validator gives none. `eager`: retries at a fixed rate, which can cause a retry storm")
          .add_switch<RetransmitMode::paced, RetransmitMode::eager>("pace", &Options::retransmit,
                                                                    "false is the same as `retransmit: eager`")
          .add("leaders_per_round", &Options::leaders_per_round,
               "number of leader slots in each round. By default 2, or 1 in a group of one", {.least = 1})
          .add("first_leader", &Options::first_leader,
               "rank of the first leader of round 1; the others follow in turn. By default 1")
          .add("batch", &Options::batch,
               "maximum number of requests in a block; the validator's own transactions count as one", {.least = 1})
          .add("batch_bytes", &Options::batch_bytes,
               "maximum size of the requests and transactions in a block; a larger one is proposed alone. If not set, "
               "the size that a validator can send to all others in a quarter of `timeout` or half of `resend`, "
               "whichever is less",
               {.least = ByteCount{1}})
          .add("gc_depth", &Options::gc_depth,
               "number of rounds that a committed leader orders, its own included. An older block is never ordered, "
               "and its author proposes its requests again",
               {.least = 3})
          .add("history", &Options::history,
               "number of decided slots whose blocks are kept for validators that have fallen behind; one that lacks "
               "more gets a snapshot of the state")
          .add("state", &Options::state, std::string(kStateSizeMeaning), {.most = kFillerMost})
          .add("context", &Options::context,
               "external validity predicate that every request must satisfy: a component of kind context")
          .add("reply", &Options::reply, "size of the payload of each reply to a client", {.most = kFillerMost});
  return table;
}

void Mysticeti::check(const Options& options, const Deployment& deployment, const Value& written,
                      Diagnostics& diagnostics) {
  check_first_leader(options.first_leader, deployment, written, diagnostics);
  options.context.check(deployment, diagnostics);
  const std::uint32_t n = deployment.group.agents.count;
  if (options.leaders_per_round.value_or(0) <= n) return;
  const Value* key = written.find("leaders_per_round");
  diagnostics.error(key ? key->at : written.at,
                    fmt::format("a round of {} validators cannot have {} leaders", n, *options.leaders_per_round),
                    fmt::format("expected {} at most", n));
}

void Mysticeti::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const ClientLoad load = load_for_timers(deployment, derivation);
  // Of its own transactions a block has one, because a derived `batch_bytes` fits more of them into the timers.
  const MessageEstimate usual{
      .bytes = kMysticetiBlockOverheadBytes + kMysticetiRefBytes * peers.senders.count + peers.senders.payload_bytes,
      .signatures = 1};
  // All validators send such a block at once, and in the worst case one of them has all the requests of clients.
  const Duration exchange = without_latency(peers).all_to_all(usual);
  const Duration round =
      peers.senders.sync + exchange + peers.broadcast(load.batch(options.batch, options.batch_bytes)) + load.burst;

  // A leader can enter a round one round after the others, and may have to fetch a parent first.
  derivation.at_least("timeout", options.timeout, repeated(round, 2) + peers.round_trip() + options.round_delay);
  derivation.at_least("resend", options.resend, repeated(round, 2) + options.round_delay);
  const Duration one_request = without_latency(peers).broadcast({.bytes = load.request_bytes, .signatures = 1});
  derivation.at_least("fetch_delay", options.fetch_delay, exchange + one_request + peers.worst / 4);
  derive_batch_bytes(options.batch_bytes, peers, std::min(options.timeout / 4, options.resend / 2));
}

}  // namespace conclave
