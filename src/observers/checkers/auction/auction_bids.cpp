// Which bids count: none that arrives after the deadline, one of each bidder, and of honest bidders only what they have
// bid, in this auction, at this price. A bid that an honest auctioneer scores as an honest bidder's is one that this
// bidder has placed.

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/auction_ends.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/ledgers/agent_pages.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/auction/auction_map.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {
namespace {

/// The prices that were placed in one auction. Only lots and rounds give a bidder more than one.
class PlacedPrices {
 public:
  void add(AgentId bidder, std::uint64_t task, Millionths price) {
    if (auto& first = first_[bidder]; !first)
      first.emplace(task, price);
    else
      further_.emplace(bidder, task, price);
  }
  bool has_price(AgentId bidder, std::uint64_t task, Millionths price) const {
    return first_.get(bidder) == std::pair(task, price) || further_.contains({bidder, task, price});
  }
  bool has_task(AgentId bidder, std::uint64_t task) const {
    if (const auto first = first_.get(bidder); first && first->first == task) return true;
    const auto next = further_.lower_bound({bidder, task, std::numeric_limits<Millionths>::min()});
    return next != further_.end() && std::get<0>(*next) == bidder && std::get<1>(*next) == task;
  }

 private:
  AgentPages<std::optional<std::pair<std::uint64_t, Millionths>>> first_;
  std::set<std::tuple<AgentId, std::uint64_t, Millionths>> further_;
};

class AuctionBids final : public Checker {
 public:
  AuctionBids(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), no_case_(facts) {
    const auto is_users = [](const ComponentInfo* component) { return !component || !component->built_in; };
    for (const Group& group : roster_.groups())
      if (served_by(group) == kAuctionedWork || sells_work(facts.estimate, group) ||
          is_users(find_component(ProtocolKind::kName, group.protocol)) ||
          std::ranges::any_of(stack_layers(facts.estimate, group), is_users))
        sellers_.push_back(group.agents);
  }

  EventKinds interests() const override { return {EventKind::emitted, EventKind::delivered}; }
  bool reads_record(const RecordType& kind) const override {
    return AuctionEnds::reads_record(kind) ||
           is_kind_among<AuctionOpened, BidPlaced, BidTaken, BidRefused, BidScored>(kind);
  }
  /// A user's benign behaviour can also hold auctions.
  bool follows_agent(AgentId id) const override {
    return roster_.fault_class(id) == FaultClass::benign ||
           std::ranges::any_of(sellers_, [id](AgentRange group) { return group.contains(id); });
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::delivered) return on_delivered(event);
    if (const auto* placed = event.record->as<BidPlaced>())
      return placed_[{placed->auctioneer, placed->auction}].add(event.agent, placed->task, placed->price);
    if (!roster_.truthful(event.agent)) return;
    if (const auto* taken = event.record->as<BidTaken>()) return on_taken(event, *taken);
    if (const auto* scored = event.record->as<BidScored>()) return on_scored(event, *scored);
    if (const auto* opened = event.record->as<AuctionOpened>()) on_opened(event, *opened);
    if (const auto* refused = event.record->as<BidRefused>(); refused && refused->reason == BidRefused::kWithdrawn)
      taken_[{event.agent, refused->auction}][refused->bidder].reset();
    if (const auto ended = ends_.observe(event)) {
      ends_.forget(*ended);
      ended_[event.agent].emplace(deadlines_.all().at(*ended).first, ended->second);
    }
  }

  Verdict conclude(const RunEnd&) override {
    // Judged at the end: without latency a bid can be taken in the instant in which it is placed.
    for (const Scored& each : doubtful_) judge(each);
    if (violation_) return violation_.verdict(scored_);
    if (scored_ == 0) return no_case_.verdict("no bid has been taken");
    return {.detail = fmt::format("{} accepted, none after the deadline or in another bidder's name",
                                  counted(scored_, "bid")),
            .judged = scored_};
  }

 private:
  using BidName = std::tuple<AgentId, std::uint64_t, std::uint64_t, AgentId>;
  struct Scored {
    BidName name;
    Millionths price;
    EventPlace at;
  };

  void on_opened(const Event& event, const AuctionOpened& opened) {
    const AuctionName name{event.agent, opened.auction};
    const auto* earlier = deadlines_.find(name);
    if (earlier && ended_[event.agent].erase({earlier->first, opened.auction})) forget(name);
    deadlines_[name] = {opened.deadline, event};
    if (std::optional<Time>& began = step_began_[event.agent]; !began) began = event.time;
  }

  /// An auction can end before its deadline, and bids can be taken until then.
  void on_delivered(const Event& event) {
    if (!std::as_const(step_began_)[event.agent]) return;
    step_began_[event.agent] = event.time;
    auto& ended = ended_[event.agent];
    for (; !ended.empty() && ended.begin()->first < event.time; ended.erase(ended.begin()))
      forget({event.agent, ended.begin()->second});
  }

  void on_taken(const Event& event, const BidTaken& taken) {
    const auto* deadline = deadlines_.find({event.agent, taken.auction});
    // The event comes at the end of its step, after handling and signatures. The beginning counts.
    if (!deadline || step_began_[event.agent] > deadline->first)
      fail(fmt::format("at {:.6f} s {} took a bid of {} in auction {}, after its deadline", seconds(event.time),
                       roster_.name(event.agent), name_of(taken.bidder), taken.auction),
           {{event.agent, taken.bidder}, {{"auction", taken.auction}}, {deadline ? deadline->second : event, event}});
    if (std::optional<EventPlace>& earlier = taken_[{event.agent, taken.auction}][taken.bidder]; !earlier)
      earlier.emplace(event);
    else
      fail(fmt::format("at {:.6f} s {} took a second bid of {} in auction {}", seconds(event.time),
                       roster_.name(event.agent), name_of(taken.bidder), taken.auction),
           {{event.agent, taken.bidder}, {{"auction", taken.auction}}, {*earlier, event}});
  }

  void on_scored(const Event& event, const BidScored& scored) {
    const AuctionName name{event.agent, scored.auction};
    if (!taken_[name].get(scored.bidder))
      fail(fmt::format("at {:.6f} s {} scored a bid of {} in auction {} that it has not taken", seconds(event.time),
                       roster_.name(event.agent), name_of(scored.bidder), scored.auction),
           {{event.agent, scored.bidder}, {{"auction", scored.auction}, {"task", scored.task}}, {event}});
    scored_++;
    if (!roster_.truthful(scored.bidder) || placed_[name].has_price(scored.bidder, scored.task, scored.price)) return;
    doubtful_.push_back({{event.agent, scored.auction, scored.task, scored.bidder}, scored.price, event});
    kept_.insert(name);
  }

  void forget(const AuctionName& name) {
    deadlines_.erase(name);
    taken_.erase(name);
    if (!kept_.contains(name)) placed_.erase(name);
  }

  void judge(const Scored& each) {
    const auto& [auctioneer, auction, task, bidder] = each.name;
    if (!roster_.truthful_at(bidder, each.at.time)) return;
    const PlacedPrices& placed = placed_[{auctioneer, auction}];
    if (!placed.has_price(bidder, task, each.price))
      fail(fmt::format("at {:.6f} s {} scored a bid of {} for task {} at {}, which it has {}", seconds(each.at.time),
                       roster_.name(auctioneer), name_of(bidder), task, units(each.price),
                       placed.has_task(bidder, task) ? "placed at another price" : "never placed"),
           {{auctioneer, bidder}, {{"auction", auction}, {"task", task}}, {each.at}});
  }

  std::string name_of(AgentId id) const { return index(id) < roster_.size() ? roster_.name(id) : "nobody"; }
  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  const Roster& roster_;
  const NoAuctionCase no_case_;
  AuctionMap<std::pair<Time, EventPlace>> deadlines_;  ///< and the call that set each
  AuctionMap<PlacedPrices> placed_;
  AuctionMap<AgentPages<std::optional<EventPlace>>> taken_;
  AgentTable<std::optional<Time>> step_began_{roster_};  ///< of the latest message, by auctioneer
  std::vector<AgentRange> sellers_;                      ///< The groups that may hold auctions.
  AuctionEnds ends_;
  /// By auctioneer, the deadlines and numbers of the auctions that have ended and are not yet forgotten.
  std::map<AgentId, std::set<std::pair<Time, std::uint64_t>>> ended_;
  std::vector<Scored> doubtful_;  ///< not placed so when they were scored
  std::set<AuctionName> kept_;    ///< the auctions of those
  std::uint64_t scored_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionBids>(
    {.name = "auction_bids",
     .family = "auction",
     .summary = "accepted bids were on time, authentic, and one per bidder",
     .about = "A case is a bid that an honest auctioneer has scored.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
