// The SimPy models of ../python/simpy_three_phases.py and ../python/simpy_families.py, rule for rule, as protocols.
// Like those models, they sign nothing and promise no checks. Conclave still encodes and hashes every message.
//
// Each message is padded to the size that it has in SimPy, so the scenarios set `network.header` to 0.

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "core/catalog.hpp"

namespace conclave::bench::same_work {

using namespace std::chrono_literals;

constexpr std::uint32_t kTagBytes = 4, kFillerLengthBytes = 4;

struct PlainNote : RecordOf<PlainNote> {
  static constexpr std::string_view kName = "plain_note";
  static constexpr std::uint32_t kUnpaddedBytes = kTagBytes + 4 + 8 + kFillerLengthBytes;
  std::uint32_t kind = 0;
  std::uint64_t number = 0;
  Filler padding;
  static void fields(auto& self, auto& field) {
    field("kind", self.kind);
    field("number", self.number);
    field("padding", self.padding);
  }
};

struct PlainOffer : RecordOf<PlainOffer> {
  static constexpr std::string_view kName = "plain_offer";
  static constexpr std::uint32_t kUnpaddedBytes = kTagBytes + 8 + (4 * 8) + kFillerLengthBytes;
  std::uint64_t task = 0;
  double price = 0, quality = 0, speed = 0, novelty = 0;
  Filler padding;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("price", self.price);
    field("quality", self.quality);
    field("speed", self.speed);
    field("novelty", self.novelty);
    field("padding", self.padding);
  }
};

/// A unit of work is complete. At this point the SimPy models append a latency to a list.
struct PlainCompletion : RecordOf<PlainCompletion> {
  static constexpr std::string_view kName = "plain_completion";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

namespace {

RecordPtr note(std::uint32_t kind, std::uint64_t number, std::uint32_t bytes) {
  return share(PlainNote{.kind = kind, .number = number, .padding = {bytes - PlainNote::kUnpaddedBytes}});
}

/// A random number from 0 to 1.
double uniform(const View& view) {
  constexpr std::uint32_t kSteps = 1U << 30;
  return static_cast<double>(view.random.below(kSteps)) / kSteps;
}

/// Five replicas count votes in three phases, and the agent after them is the client.
class PlainVotes final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Request& request) { out.send(kLeader, note(kRequest, request.number, kBytes)); },
        [&](const Message& message) { on_note(view, *message.body->as<PlainNote>(), out); });
  }

 private:
  static constexpr std::uint32_t kRequest = 0, kPropose = 1, kPrepare = 2, kCommit = 3, kReply = 4;
  static constexpr std::uint32_t kBytes = 180, kQuorum = 4, kEqualReplies = 2;
  static constexpr AgentId kLeader{0}, kClient{5};

  struct Slot {
    std::array<std::uint32_t, kReply + 1> received{};  ///< The index is the kind of message.
    bool prepared = false, committed = false;
  };

  void on_note(const View& view, const PlainNote& message, Outbox& out) {
    const auto broadcast = [&](std::uint32_t kind) { out.broadcast(view.peers, note(kind, message.number, kBytes)); };
    if (message.kind == kRequest) return broadcast(kPropose);
    auto& [received, prepared, committed] = slots_[message.number];
    received[message.kind]++;
    if (message.kind == kReply) {
      if (received[kReply] == kEqualReplies) out.emit(PlainCompletion{.number = message.number});
      return;
    }
    if (message.kind == kPropose) {
      received[kPrepare]++;
      broadcast(kPrepare);
    }
    if (!prepared && received[kPrepare] >= kQuorum - 1) {
      prepared = true;
      received[kCommit]++;
      broadcast(kCommit);
    }
    if (prepared && !committed && received[kCommit] >= kQuorum) {
      committed = true;
      out.send(kClient, note(kReply, message.number, kBytes));
    }
  }

  std::unordered_map<std::uint64_t, Slot> slots_;
};

/// Sends each request to a random peer, repeats it until it is acknowledged, and delivers in order.
class PlainFifo final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Request&) { submit(view, out); },
        [&](const TimerFired& timer) {
          if (unacknowledged_.contains(timer.key.id)) transmit(timer.key.id, out);
        },
        [&](const Message& message) { on_note(message.from, *message.body->as<PlainNote>(), out); });
  }

 private:
  static constexpr std::uint32_t kData = 0, kAcknowledgement = 1;
  static constexpr std::uint32_t kDataBytes = 300, kAcknowledgementBytes = 50;

  static std::uint64_t key_of(AgentId peer, std::uint64_t number) { return std::uint64_t{index(peer)} << 32 | number; }

  void submit(const View& view, Outbox& out) {
    const std::uint64_t rank = view.peers.rank(view.self) + 1 + view.random.below(view.peers.count - 1);
    const AgentId to = view.peers[static_cast<std::uint32_t>(rank % view.peers.count)];
    const std::uint64_t key = key_of(to, ++sent_[to]);
    unacknowledged_.insert(key);
    transmit(key, out);
  }

  static void transmit(std::uint64_t key, Outbox& out) {
    out.send(static_cast<AgentId>(key >> 32), note(kData, static_cast<std::uint32_t>(key), kDataBytes));
    out.set_timer({.name = 0, .id = key}, 200ms);
  }

  void on_note(AgentId from, const PlainNote& message, Outbox& out) {
    if (message.kind == kAcknowledgement) {
      unacknowledged_.erase(key_of(from, message.number));
      return;
    }
    out.send(from, note(kAcknowledgement, message.number, kAcknowledgementBytes));
    std::uint64_t& next = expected_.try_emplace(from, 1).first->second;
    if (message.number >= next) held_.insert(key_of(from, message.number));
    while (held_.erase(key_of(from, next)) > 0) out.emit(PlainCompletion{.number = next++});
  }

  std::unordered_map<AgentId, std::uint64_t> sent_, expected_;
  std::unordered_set<std::uint64_t> unacknowledged_, held_;
};

/// A contract net of a thousand bidders. The agent after them is the buyer.
class PlainMarket final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Request& request) { call_for_bids(request.number, out); },
        [&](const TimerFired& timer) {
          timer.key.name == kCall ? close_bidding(timer.key.id, out) : finish(timer.key.id, out);
        },
        [&](const Message& message) {
          if (const auto* other = message.body->as<PlainNote>()) return on_note(view, message.from, *other, out);
          const auto open = bids_.find(message.body->as<PlainOffer>()->task);
          if (open != bids_.end()) open->second.emplace_back(message.from, message.body);
        });
  }

 private:
  static constexpr std::uint32_t kCall = 0, kAward = 1, kRejection = 2, kResult = 3;
  static constexpr std::uint32_t kCallBytes = 150, kOfferBytes = 150, kAwardBytes = 100, kRejectionBytes = 50;
  static constexpr std::uint32_t kResultBytes = 100, kBidders = 1000;
  static constexpr AgentId kBuyer{kBidders};

  void call_for_bids(std::uint64_t task, Outbox& out) {
    trust_.resize(kBidders, 0.5);
    bids_.try_emplace(task);
    out.broadcast(AgentRange{AgentId{0}, kBidders}, note(kCall, task, kCallBytes));
    out.set_timer({.name = kCall, .id = task}, 100ms);
  }

  void on_note(const View& view, AgentId from, const PlainNote& message, Outbox& out) {
    if (message.kind == kCall && !busy_) {
      out.send(kBuyer, share(PlainOffer{.task = message.number,
                                        .price = 10 + (40 * uniform(view)),
                                        .quality = uniform(view),
                                        .speed = uniform(view),
                                        .novelty = uniform(view),
                                        .padding = {kOfferBytes - PlainOffer::kUnpaddedBytes}}));
    } else if (message.kind == kAward) {
      busy_ = true;
      out.set_timer({.name = kAward, .id = message.number}, 500ms);
    } else if (message.kind == kResult) {
      trust_[index(from)] = (0.9 * trust_[index(from)]) + 0.1;
      out.emit(PlainCompletion{.number = message.number});
    }
  }

  void close_bidding(std::uint64_t task, Outbox& out) {
    std::vector<std::pair<double, AgentId>> ranked;
    for (const auto& [bidder, body] : bids_[task]) {
      const PlainOffer& offer = *body->as<PlainOffer>();
      ranked.emplace_back((0.4 * (1 - (offer.price / 100))) + (0.2 * offer.quality) + (0.2 * trust_[index(bidder)]) +
                              (0.1 * offer.speed) + (0.1 * offer.novelty),
                          bidder);
    }
    bids_.erase(task);
    std::ranges::sort(ranked, std::greater());
    for (std::size_t i = 0; i < ranked.size(); i++)
      out.send(ranked[i].second, i == 0 ? note(kAward, task, kAwardBytes) : note(kRejection, task, kRejectionBytes));
  }

  void finish(std::uint64_t task, Outbox& out) {
    busy_ = false;
    out.send(kBuyer, note(kResult, task, kResultBytes));
  }

  std::map<std::uint64_t, std::vector<std::pair<AgentId, RecordPtr>>> bids_;
  std::vector<double> trust_;
  bool busy_ = false;
};

class PlainWork final : public Outcome {
 public:
  void observe(const Event& event) override { completed_ += event.record->as<PlainCompletion>() ? 1 : 0; }
  nlohmann::ordered_json value(const RunEnd& /*end*/) const override { return {{"completed", completed_}}; }
  std::string summary(const RunEnd& /*end*/) const override { return std::to_string(completed_) + " completed"; }

 private:
  std::uint64_t completed_ = 0;
};

const bool registered =
    OutcomeCatalog::add<PlainWork>({.name = "plain_work", .family = "any", .summary = "the completed units of work"}) &&
    ProtocolCatalog::add<PlainVotes>({.name = "plain_votes", .summary = "three phases of counted votes"}) &&
    ProtocolCatalog::add<PlainFifo>({.name = "plain_fifo", .summary = "acknowledged messages in order"}) &&
    ProtocolCatalog::add<PlainMarket>({.name = "plain_market", .summary = "a contract net without signatures"});

}  // namespace

}  // namespace conclave::bench::same_work
