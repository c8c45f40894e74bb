// How a member of `atomic_broadcast` recovers.
//
// Catching up. A member that knows of a committed index but stops delivering requests what it lacks. If that is a few
// bundles, it asks their authors, so that repairs load all links equally. Otherwise it requests the history from the
// other members in turn, without the bundles that it holds. This also covers the entries that its replica receives as
// a snapshot. If no member has the next bundles any more, it skips them.
//
// A reliable layer outside still has the bundles that a member has missed, and a second copy would take the capacity
// that drains them. So a member does not fetch from the stream of an author that keeps arriving, and nobody supplies a
// large bundle twice.
//
// Rejoining. Raft assumes that votes and log entries survive a crash. A member without state could vote twice in a
// term, or elect a leader that lacks a committed entry. So it takes four steps:
//
//   1. It asks the others how far they have delivered, and catches up from the start of the order, because the protocol
//      inside has lost its state too.
//   2. When every election in which it may have voted is over, it asks for their terms. The answers overlap every
//      majority. From then on its replica follows leaders of at least the highest term.
//   3. It has a new bundle ordered. Every entry that it acknowledged before the crash precedes that bundle or is void.
//   4. When that bundle, the barrier, is committed and its log holds it, it is a full member again.
//
// Under load, step 4 waits behind all that a reliable layer has kept for the member, and meanwhile the leader can fail.
// So after step 2 it votes in later terms for a candidate that has executed the barrier, whose log therefore holds all
// that the member has forgotten. The backlog of an outage of length t at load rho takes t * rho / (1 - rho) to drain.
//
// Skipped bundles appear in the trace as `gap_skipped`.

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <utility>

#include "core/quorum.hpp"
#include "protocols/consensus/raft/messages.hpp"
#include "protocols/delivery/total/atomic_broadcast.hpp"
#include "words/delivery/order_replay.hpp"

namespace conclave::atomic {
namespace {

/// Up to one packet, a second copy costs less than the wait for the first.
constexpr std::uint64_t kSmallBundleBytes = 1500;
/// An author's stream has stopped after this many times the wait before a fetch, which covers repeated losses.
constexpr std::uint64_t kWaitsPerSilence = 6;
/// After this many election timeouts, the reliable layer may have given up an answer.
constexpr std::uint64_t kTimeoutsPerSupply = 40;

bool includes(const std::vector<BundleRange>& ranges, const BundleName& name) {
  const auto after = std::ranges::upper_bound(ranges, name, {}, &BundleRange::first);
  return after != ranges.begin() && (after - 1)->first.author == name.author && name.number <= (after - 1)->last;
}

}  // namespace

AgentId AtomicBroadcast::next_member(const View& view, AgentId after) {
  const std::uint32_t rank = view.peers.rank(view.peers.contains(after) ? after : view.self);
  const AgentId next = view.peers[(rank + 1) % view.peers.count];
  return next != view.self ? next : view.peers[(rank + 2) % view.peers.count];
}

/// A member that is late because its connection is slow would only fall further behind with a second copy of a bundle.
bool AtomicBroadcast::has_backlog_to(const View& view, AgentId asker) const {
  return view.backlog_to(asker) - view.backlog() > options_.election_timeout / 2;
}

void AtomicBroadcast::on_bundle(const View& view, AgentId from, const BundlePtr& bundle) {
  log_.store(bundle);
  Member& author = member(view, from);
  if (!reliable_ || bundle->author != from || bundle->number <= author.streamed) return;
  author.streamed = bundle->number;
  author.streamed_at = view.now;
  author.streams_large = author.streams_large || sizes_.size_of(*bundle) > kSmallBundleBytes;
}

bool AtomicBroadcast::is_streaming(const View& view, AgentId author, Time awaited_since) const {
  if (!view.peers.contains(author)) return false;
  const Member* sender = members_.find(view.peers.rank(author));
  return sender && sender->streams_large &&
         view.now - std::max(sender->streamed_at, awaited_since) < repeated(fetch_after_, kWaitsPerSilence);
}

bool AtomicBroadcast::is_expected(const View& view, const BundleName& name, Time awaited_since) const {
  return is_streaming(view, name.author, awaited_since) &&
         name.number > members_.find(view.peers.rank(name.author))->streamed;
}

/// True if the next bundle to deliver is on its way.
bool AtomicBroadcast::expects_next(const View& view) const {
  const std::optional<BundleName> next = log_.next_name();
  return next && is_expected(view, *next, catch_up_.since);
}

bool AtomicBroadcast::was_supplied(const View& view, AgentId asker, const BundleName& name) {
  const std::map<BundleName, Time>& supplied = member(view, asker).supplied;
  const auto entry = supplied.find(name);
  return entry != supplied.end() && view.now < entry->second;
}

void AtomicBroadcast::note_supplied(const View& view, AgentId asker, const Bundle& bundle) {
  if (!reliable_ || sizes_.size_of(bundle) <= kSmallBundleBytes) return;
  std::map<BundleName, Time>& supplied = member(view, asker).supplied;
  std::erase_if(supplied, [&](const auto& entry) { return entry.second <= view.now; });
  supplied[bundle.name()] = view.now + repeated(options_.election_timeout, kTimeoutsPerSupply);
}

void AtomicBroadcast::note_committed(AgentId from, std::uint64_t index) {
  if (index < committed_) return;
  committed_ = index;
  informant_ = from;
}

void AtomicBroadcast::watch_for_gap(const View& view, Outbox& out) {
  if (catch_up_.armed || committed_ <= log_.delivered()) return;
  catch_up_ = {.armed = true, .from = log_.delivered(), .since = view.now, .beyond_gap = {}};
  out.set_timer(timer(kCatchUp), fetch_after_);
}

void AtomicBroadcast::on_catch_up_timer(const View& view, Outbox& out) {
  if (!catch_up_.armed || log_.delivered() != catch_up_.from) {
    catch_up_.armed = false;
  } else if (expects_next(view)) {
    out.set_timer(timer(kCatchUp), fetch_after_);
  } else if (!request_isolated_gaps(view, out)) {
    try_next_source(view, out);
  }
}

/// Asks the authors, and then the members after them, in case an author is down. Returns false if the history is
/// needed.
bool AtomicBroadcast::request_isolated_gaps(const View& view, Outbox& out) {
  constexpr std::uint32_t kRequestsMax = 2;
  if (catch_up_.named == kRequestsMax || catch_up_.tried > 0) return false;

  std::map<AgentId, BundleRequest> requests;
  for (const BundleName& name : log_.isolated_gaps()) {
    if (is_expected(view, name, catch_up_.since)) continue;
    const bool asks_author = catch_up_.named == 0 && name.author != view.self;
    requests[asks_author ? name.author : next_member(view, name.author)].names.push_back(name);
  }
  if (requests.empty()) return false;

  catch_up_.named++;
  for (auto& [source, request] : requests) out.send(source, share(std::move(request)));
  out.set_timer_after_send(timer(kCatchUp), fetch_after_);
  return true;
}

void AtomicBroadcast::on_bundle_request(const View& view, AgentId from, const BundleRequest& request, Outbox& out) {
  if (has_backlog_to(view, from)) return;
  for (const BundleName& name : request.names) {
    const BundlePtr bundle = log_.find(name);
    if (!bundle || was_supplied(view, from, name)) continue;
    note_supplied(view, from, *bundle);
    out.send(from, bundle);
  }
}

void AtomicBroadcast::try_next_source(const View& view, Outbox& out) {
  if (catch_up_.beyond_gap && catch_up_.tried + 1 >= view.peers.count) return skip_gap(view, out);
  const bool first = catch_up_.tried == 0 && informant_ != kNobody;
  catch_up_.source = first ? informant_ : next_member(view, catch_up_.source);
  request_history(view, out);
}

void AtomicBroadcast::request_history(const View& view, Outbox& out) {
  catch_up_.tried++;
  std::vector<BundleRange> held = log_.held();
  std::erase_if(held, [&](const BundleRange& range) { return is_expected(view, range.first, catch_up_.since); });
  for (const AgentId author : view.peers)
    if (is_streaming(view, author, catch_up_.since))
      held.push_back({{author, member(view, author).streamed + 1}, std::numeric_limits<std::uint64_t>::max()});
  std::ranges::sort(held, {}, &BundleRange::first);

  out.send(catch_up_.source, share(HistoryRequest{.after = log_.delivered(), .held = std::move(held)}));
  out.set_timer_after_send(timer(kCatchUp), options_.election_timeout);
}

void AtomicBroadcast::on_history_request(const View& view, AgentId from, const HistoryRequest& request, Outbox& out) {
  // A reliable layer delivers all requests that were repeated during a partition at once.
  Member& asker = member(view, from);
  const bool repeated_request =
      asker.served_at && asker.served_after == request.after && view.now < *asker.served_at + options_.election_timeout;
  if (repeated_request || request.after >= log_.delivered() || has_backlog_to(view, from)) return;
  asker.served_after = request.after;
  asker.served_at = view.now + view.backlog();

  BundleHistory answer{.after = std::max(request.after, log_.floor()), .through = log_.delivered(), .bundles = {}};
  const std::deque<OrderedBundle>& history = log_.history();
  auto next = std::partition_point(history.begin(), history.end(),
                                   [&](const OrderedBundle& ordered) { return ordered.index <= request.after; });
  for (std::uint64_t bytes = 0; next != history.end(); ++next) {
    OrderedBundle ordered = *next;
    const BundleName name = ordered.bundle->name();
    const bool held = includes(request.held, name) || was_supplied(view, from, name);
    if (held) ordered.bundle = share(Bundle{.author = name.author, .number = name.number});
    bytes += sizes_.size_of(*ordered.bundle);
    if (bytes > batch_bytes_ && !answer.bundles.empty()) {
      answer.through = next->index - 1;
      answer.more = true;
      break;
    }
    if (held) {
      answer.emptied.push_back(ordered.index);
    } else {
      note_supplied(view, from, *ordered.bundle);
    }
    answer.bundles.push_back(std::move(ordered));
  }

  out.send(from, share(std::move(answer)));
}

void AtomicBroadcast::on_history(const View& view, AgentId from, const std::shared_ptr<const BundleHistory>& history,
                                 Outbox& out) {
  if (history->through <= log_.delivered()) return;
  for (const OrderedBundle& ordered : history->bundles)
    if (ordered.bundle && !view.peers.contains(ordered.bundle->author)) return;  // The message is corrupted.

  if (history->after > log_.delivered()) {
    if (!catch_up_.armed || catch_up_.from != log_.delivered()) return;
    if (!catch_up_.beyond_gap || history->after < catch_up_.beyond_gap->after) catch_up_.beyond_gap = history;
    if (from == catch_up_.source) try_next_source(view, out);
    return;
  }

  apply(view, *history, out);
  if (!history->more || log_.delivered() < history->through) return;
  catch_up_ = {.armed = true, .from = log_.delivered(), .source = from, .beyond_gap = {}};
  request_history(view, out);
}

/// Every other member has been asked, and none has supplied the next bundle.
void AtomicBroadcast::skip_gap(const View& view, Outbox& out) {
  const std::shared_ptr<const BundleHistory> history = std::move(catch_up_.beyond_gap);
  report(view, out);  // The next report no longer covers the bundles before the gap.
  GapSkipped gap;
  gap.from = catch_up_.source;
  gap.first = log_.delivered() + 1;
  gap.last = history->after;
  gap.reason = kBeyondHistory;
  out.emit(std::move(gap));

  log_.skip_to(history->after);
  skipped_ = to_report_ = history->after;
  owe_report_to_all(view);
  maybe_skipped_ = number_;
  report_armed_ = true;
  out.set_timer(timer(kReport), options_.heartbeat);

  apply(view, *history, out);
}

void AtomicBroadcast::apply(const View& view, const BundleHistory& history, Outbox& out) {
  committed_ = std::max(committed_, history.through);
  for (const OrderedBundle& ordered : history.bundles)
    if (ordered.bundle && ordered.index > log_.delivered() &&
        !std::ranges::binary_search(history.emptied, ordered.index))
      log_.store(ordered.bundle);

  for (OrderedBundle ordered : history.bundles) {
    if (!ordered.bundle || ordered.index <= log_.delivered()) continue;
    if (std::ranges::binary_search(history.emptied, ordered.index)) ordered.bundle = log_.find(ordered.bundle->name());
    if (!ordered.bundle) return;  // The bundle is on its way, or the member has lost its state since it asked.
    hand_over(view, ordered, out);
  }

  catch_up_ = {};
  log_.advance_to(history.through);
}

void AtomicBroadcast::ask_to_rejoin(const View& view, Outbox& out) {
  if (!rejoining_ || rejoining_->terms.complete) return;
  out.broadcast(view.peers, share(Rejoin{.sent = view.now - kStartOfRun}));
  out.set_timer_after_send(timer(kRejoin), repeated(options_.election_timeout, 2));
}

void AtomicBroadcast::on_rejoin(AgentId from, const Rejoin& rejoin, Outbox& out) const {
  out.send(from, share(RejoinAnswer{
                     .sent = rejoin.sent, .voter = !rejoining_, .term = term_, .delivered = log_.delivered()}));
}

/// This member has passed over bundles whose authors it does not know, and they may wait for its report.
void AtomicBroadcast::owe_report_to_all(const View& view) {
  for (const AgentId id : view.peers) unreported_.insert(id);
}

void AtomicBroadcast::on_rejoin_answer(const View& view, AgentId from, const RejoinAnswer& answer) {
  if (!rejoining_ || Time(answer.sent) < rejoining_->since) return;

  note_committed(from, answer.delivered);

  // A candidate discards its votes after at most twice the election timeout.
  const bool elections_over = Time(answer.sent) >= rejoining_->since + repeated(options_.election_timeout, 2);
  if (rejoining_->terms.complete || !elections_over) return;
  rejoining_->term = std::max(rejoining_->term, answer.term);

  Census& census = rejoining_->terms;
  census.voters[from] = answer.voter;
  std::uint32_t voters = 0;
  for (const auto& [id, voter] : census.voters) voters += voter;
  const std::uint32_t n = view.peers.count;
  census.complete = voters > n - crash_quorum(n) || census.voters.size() + 1 == n;
}

/// True if the replica of a rejoining member may see this message.
bool AtomicBroadcast::admits_while_rejoining(AgentId from, const Record& message, Outbox& out) const {
  const bool asks_for_vote = message.as<RaftRequestVote>() != nullptr;
  if (asks_for_vote && !rejoining_->electable.contains(from)) {
    out.send(from, share(BarrierQuery{}));
    return false;
  }
  const std::optional<std::uint64_t> term = message.meaning().view;
  return rejoining_->terms.complete && (asks_for_vote ? term > rejoining_->term : term >= rejoining_->term);
}

void AtomicBroadcast::finish_rejoining() {
  if (rejoining_ && rejoining_->barrier > 0 && rejoining_->matched >= rejoining_->barrier) rejoining_.reset();
}

}  // namespace conclave::atomic
