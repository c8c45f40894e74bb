// CBBA for a fixed set of tasks. When its table has not changed for `quiet` rounds, an agent takes its bundle as
// agreed, stops sending and does the work. "Agreed" is each agent's own guess: on a lossy network two can hold one
// task, or nobody.
//
// An agent that was down also asks its neighbours whether they have agreed meanwhile, and leaves them their tasks
// (bundle_finals.hpp). With `quorum`, so does an agent that was cut off from the majority. Other agents may agree
// before its new bids reach them, so an agent that returns late bids only for tasks without a winner.

#include <algorithm>
#include <optional>
#include <set>

#include "core/quorum.hpp"
#include "protocols/auction/cbba/agents.hpp"
#include "protocols/auction/cbba/builder.hpp"
#include "protocols/auction/cbba/bundle_finals.hpp"
#include "protocols/auction/cbba/graph.hpp"
#include "protocols/auction/cbba/quiet_period.hpp"
#include "protocols/auction/cbba/tasks.hpp"
#include "protocols/auction/cbba/witnesses.hpp"
#include "protocols/auction/cbba/work.hpp"
#include "words/auction/follow_up.hpp"

namespace conclave {
namespace {

class StaticCbba final : public Protocol {
 public:
  StaticCbba(const CbbaOptions& options, const Deployment& deployment)
      : options_(options),
        group_(deployment.group.agents),
        graph_(options.neighbours, deployment),
        source_(options, deployment),
        builder_(deployment.self, source_.worth(), group_.count),
        quiet_(options, graph_.diameter()),
        finals_(options.tasks.count),
        work_(source_, deployment.instance > 0),
        latest_tables_(group_.count),
        sends_receipts_(graph_.diameter() > 1) {
    if (options.quorum) witnesses_.emplace(group_.count, group_.rank(deployment.self));
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { begin(view, out); },
        [&](const Message& message) {
          if (const auto* table = message.body->as<BundleTable>()) on_table(view, message.from, *table, out);
          if (const auto* last = message.body->as<BundleFinal>()) on_final(view, message.from, *last, out);
          if (message.body->as<BundleQuery>()) on_query(message.from, out);
        },
        [&](const TimerFired& timer) {
          if (timer.key.name == CbbaTimer::kArrival) {
            work_.on_arrival(view, out);
          } else {
            end_round(view, timer.key.name, out);
          }
        },
        [&](const WorkFinished& work) { work_.on_finished(view, work, out); },
        [&](const Restarted&) {
          if (agreed_) {
            work_.begin_again(view, out);
          } else {
            restart(view, out);
          }
        });
  }

 private:
  /// The longest interval between the tables of an agent that waits for a quorum, in rounds.
  static constexpr std::int64_t kWaitingRoundsMost = 64;
  /// The number of queries that a returning agent sends while a table travels, if that takes many rounds.
  static constexpr std::uint64_t kQueriesPerTable = 8;

  void begin(const View& view, Outbox& out) {
    for (std::uint64_t task = 1; task <= builder_.worth().scores.size(); task++) work_.mark(view, task, false, out);

    BundlesBegun event;
    event.worth = builder_.worth();
    event.capacity = source_.capacity();
    event.diameter = graph_.diameter();
    out.emit(std::move(event));

    notice_pause(view);
    next_round(view, out);
  }

  /// With `pace`, a round lasts at least until its table has left.
  void end_round(const View& view, std::uint32_t timer, Outbox& out) {
    if (timer == CbbaTimer::kRound) {
      notice_pause(view);
      const Duration overrun = options_.pace ? view.backlog() : Duration();
      quiet_.set_overrun(overrun);
      round_ends_ = view.now + overrun;
      if (overrun > Duration()) return out.set_timer({.name = CbbaTimer::kLinkFree}, overrun);
    }
    next_round(view, out);
  }

  void next_round(const View& view, Outbox& out) {
    if (agreed_) return;
    if (awaits_tables()) {
      ask_neighbours(out);
      quiet_.next_round();
      return start_round(view, options_.round, out);
    }

    catching_up_ = false;
    if (rejoined_ && quiet_.round() - joined_in_ >= kSilentRoundsMost) {
      finals_.accept_reports(heard_agents(), builder_.beliefs());
      builder_.give_up_lost();
    }

    builder_.build({.capacity = source_.capacity(), .outbid = !late_});
    quiet_.note_table(builder_.beliefs(), view.now);
    builder_.beliefs().heard[group_.rank(view.self)] = view.now;
    if (witnesses_ && announced_bundle_ != builder_.bundle()) {
      announced_bundle_ = builder_.bundle();
      witnesses_->request(std::max(view.now, Time(Duration(1))));
    }

    if (is_table_due(view)) tell(out);
    if (rejoined_ && is_query_due()) ask_neighbours(out);

    if (quiet()) {
      if (has_quorum()) return agree(view, out);
      sends_receipts_ |= hears_majority();
      rejoined_ = true;
      waiting_rounds_ = std::clamp<std::int64_t>(2 * waiting_rounds_, 1, kWaitingRoundsMost);
    }

    quiet_.next_round();
    start_round(view, options_.round * std::max<std::int64_t>(1, waiting_rounds_), out);
  }

  void start_round(const View& view, Duration length, Outbox& out) {
    round_ends_ = view.now + length;
    out.set_timer({.name = CbbaTimer::kRound}, length);
  }

  // Returning after an absence.

  /// The agent's table may be out of date, so it must hear its neighbours again before it agrees.
  void reset_quiet(const View& view) {
    rejoined_ = true;
    waiting_rounds_ = 0;
    heard_from_ = {};
    quiet_.restart(view.now);
    joined_in_ = quiet_.round();
    returned_at_ = view.now;
  }
  /// An input long after the end of the round shows that the agent has not been running.
  void notice_pause(const View& view) {
    if (agreed_ || view.now <= round_ends_ + 2 * options_.round) return;
    round_ends_ = view.now;
    reset_quiet(view);
    withdraw_if_late(view);
  }
  void restart(const View& view, Outbox& out) {
    rejoin(view, out);
    withdraw_if_late(view);
  }
  /// If a new bid may reach another agent only after that agent has agreed, this agent must not outbid any other.
  /// It also withdraws its bids, because they may never have arrived. It repeats those whose tasks are still free.
  void withdraw_if_late(const View& view) {
    const std::int64_t spare_rounds = std::int64_t{quiet_.hops()} - graph_.diameter() - 1;
    if (spare_rounds > 0 && view.now < kStartOfRun + options_.round * spare_rounds) return;

    late_ = catching_up_ = true;
    asked_by_.clear();
    builder_.withdraw();
    announced_bundle_.clear();
  }
  /// After withdrawing, the agent neither bids nor sends its table until it knows which tasks are free. It does not
  /// wait for a neighbour that has asked the same question.
  bool awaits_tables() const {
    if (!catching_up_ || quiet_.round() - joined_in_ >= kSilentRoundsMost) return false;
    const std::vector<AgentId> all = graph_.neighbours();
    return std::any_of(all.begin(), all.end(),
                       [&](AgentId each) { return !has_heard(each) && !asked_by_.contains(each); });
  }
  bool has_heard(AgentId member) const { return heard_from_.contains(group_.rank(member)); }
  std::set<AgentId> heard_agents() const {
    std::set<AgentId> heard;
    for (const AgentId member : group_)
      if (has_heard(member)) heard.insert(heard.end(), member);
    return heard;
  }
  void rejoin(const View& view, Outbox& out) {
    reset_quiet(view);
    out.cancel_timer({.name = CbbaTimer::kLinkFree});
    start_round(view, options_.round, out);
  }

  /// Returns true if the agent hears a majority and a majority has seen its bundle, or if a neighbour has agreed.
  bool has_quorum() const {
    return !witnesses_ || !finals_.empty() || (hears_majority() && witnesses_->is_request_confirmed());
  }

  /// Only news from the second half of the quiet period counts.
  bool hears_majority() const {
    const Time since = quiet_.middle();
    const auto recent = std::count_if(builder_.beliefs().heard.begin(), builder_.beliefs().heard.end(),
                                      [&](Time at) { return at >= since; });
    return 2 * recent > std::int64_t{group_.count};
  }

  /// If a table takes many rounds to arrive, so does an answer, and a query in every round would only add to the delay.
  bool is_query_due() const {
    const std::uint64_t interval = std::max<std::uint64_t>(1, quiet_.rounds_of_a_table() / kQueriesPerTable);
    return waiting_rounds_ > 0 || quiet_.round() % interval == 0;
  }

  void ask_neighbours(Outbox& out) {
    std::vector<AgentId> open;
    for (const AgentId neighbour : graph_.neighbours())
      if (finals_.has_agreed(neighbour))
        heard_from_.add(group_.rank(neighbour), group_.count);
      else
        open.push_back(neighbour);
    if (!open.empty()) out.multicast(std::move(open), share(BundleQuery()));
  }

  void on_query(AgentId from, Outbox& out) {
    if (agreed_) return send_final(from, out);
    if (catching_up_) asked_by_.insert(from);
  }

  void send_final(AgentId to, Outbox& out) const {
    BundleFinal last;
    last.winners = builder_.beliefs().winners;
    out.send(to, share(std::move(last)));
  }

  /// After a partition, the minority's bids reach agents that have not agreed yet and do not know that this one has.
  void defend_bundle(AgentId self, AgentId from, const BundleTable& table, Outbox& out) const {
    const auto disputed = [&](std::size_t task) { return table.winners[task] != self; };
    if (options_.quorum && std::ranges::any_of(builder_.bundle(), disputed)) send_final(from, out);
  }

  void on_final(const View& view, AgentId from, const BundleFinal& last, Outbox& out) {
    if (agreed_ || !(rejoined_ || options_.quorum) || !group_.contains(from) || finals_.has_agreed(from) ||
        last.winners.size() != builder_.worth().scores.size())
      return;

    finals_.add(view.self, from, last.winners, graph_.neighbours(), builder_.beliefs());
    builder_.give_up_lost();
    if (waiting_rounds_ > 0) rejoin(view, out);
  }

  // Rounds.

  /// Returns true if the table has been unchanged for so long that no update can be under way.
  bool quiet() const {
    if (options_.quiet && !rejoined_) return quiet_.is_over();
    return quiet_.is_over() &&
           (heard_from_.count() >= graph_.degree() || quiet_.round() - joined_in_ > kSilentRoundsMost);
  }

  /// A retransmission of TCP makes the quiet period many rounds longer. Unchanged tables need not fill those rounds,
  /// because TCP loses none.
  bool is_table_due(const View& view) const {
    return !options_.pace || !view.has_connections() || quiet_.has_just_begun() || is_query_due();
  }

  void tell(Outbox& out) const {
    BundleTable table;
    table.bids = builder_.beliefs().bids;
    table.winners = builder_.beliefs().winners;
    table.heard = builder_.beliefs().heard;
    if (witnesses_ && sends_receipts_) table.receipts = witnesses_->receipts();
    graph_.send(share(std::move(table)), out);
  }

  void on_table(const View& view, AgentId from, const BundleTable& table, Outbox& out) {
    if (!group_.contains(from) || from == view.self || table.bids.size() != builder_.worth().scores.size() ||
        table.winners.size() != builder_.worth().scores.size() || table.heard.size() != group_.count)
      return;
    if (agreed_) return defend_bundle(view.self, from, table, out);
    notice_pause(view);

    // A table that a later one has overtaken, such as a retransmission, has no news and does not measure the delay.
    const Time sent = table.heard[group_.rank(from)];
    if (sent < latest_tables_[group_.rank(from)]) return;
    latest_tables_[group_.rank(from)] = sent;

    // Nor does a table that has waited for this agent's return.
    if (sent >= returned_at_) {
      heard_from_.add(group_.rank(from), group_.count);
      quiet_.note_delay(view.now - sent);
    }

    take_in(builder_.beliefs(), view.self, group_, from, table, view.now);
    if (witnesses_) {
      // The sender has noted when this agent's table arrived. It was sent about one delay earlier.
      witnesses_->note(group_.rank(from), table.heard[group_.rank(view.self)] - std::max(Duration(), view.now - sent));
      witnesses_->merge(table.receipts);
      sends_receipts_ |= table.receipts.has_value();
    }

    finals_.apply(builder_.beliefs());
    builder_.give_up_lost();
    if (waiting_rounds_ > 0 && (has_quorum() || quiet_.has_other_winners(builder_.beliefs()))) rejoin(view, out);
  }

  void agree(const View& view, Outbox& out) {
    agreed_ = true;
    const TaskRoute& route = builder_.route();

    BundleAgreed event;
    event.rounds = quiet_.rounds_until_last_change();
    for (const std::size_t task : route) event.tasks.push_back(task + 1);
    out.emit(std::move(event));

    BundleWorth ways = builder_.worth();
    if (ways.journey) ways.journey->work.reset();
    const std::vector<Duration> arrivals = ways.arrivals(route);
    for (std::size_t i = 0; i < route.size(); i++) {
      const Duration travel = arrivals[i] - (i == 0 ? Duration() : arrivals[i - 1]);
      work_.add({route[i] + 1, source_.operations(route[i] + 1),
                 builder_.worth().journey ? std::optional(travel) : std::nullopt},
                out);
    }
    work_.proceed(view, out);
  }

  const CbbaRules options_;
  const AgentRange group_;
  const BundleGraph graph_;
  const BundleTaskSource source_;
  BundleBuilder builder_;
  QuietPeriod quiet_;
  BundleFinals finals_;
  BundleWork work_;
  /// When the newest table from each agent was sent, by the agent's rank.
  std::vector<Time> latest_tables_;
  /// True if the neighbours' own tables may not be enough for a quorum.
  bool sends_receipts_;
  /// It is present only with `quorum`.
  std::optional<BundleWitnesses> witnesses_;
  /// The bundle for which the agent has last requested a receipt.
  std::vector<std::size_t> announced_bundle_;
  VoteSet heard_from_;
  /// The neighbours that have sent a query since this agent withdrew its bids.
  std::set<AgentId> asked_by_;
  Time round_ends_;
  /// True if the agent has been down or cut off, so that neighbours may have agreed without it.
  bool rejoined_ = false;
  /// True if the agent has returned too late to outbid others.
  bool late_ = false;
  /// True if the agent has withdrawn its bids and has not bid since.
  bool catching_up_ = false;
  std::uint64_t joined_in_ = 0;
  Time returned_at_;
  /// The number of rounds between the agent's tables while it waits for a quorum, and otherwise 0.
  std::int64_t waiting_rounds_ = 0;
  bool agreed_ = false;
};

}  // namespace

std::unique_ptr<Protocol> make_static_cbba(const CbbaOptions& options, const Deployment& deployment) {
  return std::make_unique<StaticCbba>(options, deployment);
}

}  // namespace conclave
