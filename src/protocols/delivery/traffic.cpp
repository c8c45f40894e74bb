// Traffic: messages without a purpose, to see what becomes of them. Each agent is a source and a sink; what delivery
// layers promise can so be seen without any other family of protocols.
//
// A request of the workload makes the agent write `burst` messages; `poisson` makes it write by itself, at times of a
// Poisson process. Each belongs to a conversation and has a key, in turn; with `requires` it names earlier messages of
// its author without which it makes no sense. Whoever receives a message writes another one with probability `answers`,
// which makes messages depend on each other across agents, as causal order has it. With `asks` it asks the reliable
// layer outside some time after each message what has become of it.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/distribution.hpp"
#include "core/estimates/message_flows.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/label.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {

enum class TrafficPattern { turn, random, pair, all };
template <>
struct Choices<TrafficPattern> {
  static constexpr std::pair<TrafficPattern, std::string_view> kNames[] = {{TrafficPattern::turn, "turn"},
                                                                           {TrafficPattern::random, "random"},
                                                                           {TrafficPattern::pair, "pair"},
                                                                           {TrafficPattern::all, "all"}};
};

namespace {

/// Messages of one request at most: each is two effects of a step.
constexpr auto kBurstMax = static_cast<std::uint32_t>(kEffectsPerStepMax / 2);
/// Earlier messages that one can require.
constexpr std::size_t kRecentMax = 8;
/// No buffer holds more answers than this.
constexpr double kAnswersMax = UINT32_MAX;

class Traffic final : public Protocol {
 public:
  struct Options {
    std::string to;
    TrafficPattern pattern = TrafficPattern::turn;
    std::uint32_t burst = 1;
    std::uint32_t conversations = 1;
    std::uint32_t keys = 1;
    Probability requires_before;
    Probability answers;
    std::uint32_t generations = 8;
    std::optional<Duration> poisson;
    std::uint64_t messages = 0;
    std::optional<Duration> asks;
    ByteCount payload{0};
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("to", &Options::to, "group that receives its messages; its own if not given")
              .add("pattern", &Options::pattern,
                   "receivers: each in turn, one at random, the one of the same rank, or all at once")
              .add("burst", &Options::burst, "messages sent for each request of the workload", {.most = kBurstMax})
              .only_if("workload is given")
              .add("conversations", &Options::conversations, "number of conversations, assigned to messages in turn",
                   {.least = 1})
              .add("keys", &Options::keys, "number of keys, assigned to messages in turn", {.least = 1})
              .add("requires", &Options::requires_before,
                   "probability that a message depends on a recent one of the same sender")
              .add("answers", &Options::answers, "probability that a received message triggers a new one")
              .add("generations", &Options::generations,
                   "maximum length of a chain of answers, the first message included", {.least = 1})
              .only_if("answers is not 0%")
              .add("poisson", &Options::poisson,
                   "mean interval of messages sent by a Poisson process, independently of the workload",
                   {.least = Duration(1)})
              .only_if("messages exceeds 0")
              .add("messages", &Options::messages, "number of messages that the Poisson process sends")
              .add("asks", &Options::asks,
                   "delay after which it queries the delivery state of each message; never if not given",
                   {.least = Duration(1)})
              .add("payload", &Options::payload, "size of answers and of the messages of the Poisson process",
                   {.most = ByteCount{std::uint64_t{1} << 30}})
              .only_if("answers is not 0% or messages exceeds 0");
      return table;
    }
  };

  Traffic(const Options& options, const Deployment& deployment)
      : options_(options), to_(target(options, deployment)->agents), content_(deployment.seed, "traffic content") {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    const Group* group = target(options, deployment);
    const Value* to = written.find("to");
    if (!group) {
      std::vector<std::string> names;
      for (const Group& known : deployment.roster.groups()) names.push_back(known.name);
      return diagnostics.error(to ? to->at : written.at, fmt::format("there is no group `{}` to write to", options.to),
                               suggestion(options.to, names));
    }
    const Value* pattern = written.find("pattern");
    if (options.pattern == TrafficPattern::pair && group->agents.count < deployment.group.agents.count)
      diagnostics.error(pattern->at, fmt::format("`{}` has fewer agents than `{}`", group->name, deployment.group.name),
                        "with `pair` each writes to the one of its own rank");
    if (options.pattern == TrafficPattern::pair && group == &deployment.group)
      diagnostics.error(pattern->at, "each would write to itself", "with `pair` name another group in `to`");
    const Value* messages = written.find("messages");
    if (options.messages > 0 && !options.poisson)
      diagnostics.error(messages->at, "`messages` has no effect here", "it belongs to `poisson`");
  }

  static std::vector<MessageFlow> flows(const Options& options, const Deployment& deployment) {
    std::vector<MessageFlow> all = first_messages(options, deployment);
    if (options.answers == Probability()) return all;

    MessageFlow answers = all.front();
    answers.payload_bytes = options.payload.bytes;
    answers.burst = 1;
    answers.most_within = answers_within(deployment);
    all.push_back(std::move(answers));
    return all;
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input,
        [&](const Start&) {
          life_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)));
          wait(view, out);
        },
        [&](const Restarted&) {
          wait(view, out);
          ask_later(view, out);
        },
        [&](const Request& wanted) {
          for (std::uint32_t i = 0; i < options_.burst; i++) write(view, 0, wanted.payload_bytes, out);
        },
        [&](const TimerFired& fired) {
          if (fired.key.name == kAsk) return ask(view, out);
          write(view, 0, static_cast<std::uint32_t>(options_.payload.bytes), out);
          by_itself_++;
          wait(view, out);
        },
        [&](const Message& message) {
          if (const auto* item = message.body->as<TrafficItem>()) return on_item(view, message.from, *item, out);
          const auto* notice = message.body->as<DeliveryNotice>();
          if (notice && message.from == view.self) on_notice(*notice, out);
          const auto* state = message.body->as<DeliveryState>();
          if (state && message.from == view.self) on_state(*state, out);
        });
  }

  static std::vector<TimerName> timer_names() { return {{kWrite, "poisson"}, {kAsk, "asks"}}; }

 private:
  enum Timer : std::uint32_t { kWrite, kAsk };
  /// A message that will be asked for.
  struct Asked {
    Time at;
    std::uint64_t number;
    Recipients to;
    std::uint64_t token = 0;  ///< of the last copy
  };

  static const Group* target(const Options& options, const Deployment& deployment) {
    if (options.to.empty()) return deployment.roster.find(deployment.group.name);
    return deployment.roster.find(options.to);
  }

  /// The flows that are no answers. The first is that of the workload.
  static std::vector<MessageFlow> first_messages(const Options& options, const Deployment& deployment) {
    const AgentRange own = deployment.group.agents, to = target(options, deployment)->agents;
    // Senders that take turns among another group all begin with its first member.
    const bool in_step = options.pattern == TrafficPattern::turn && to != own;
    const Addressing unicast = in_step ? Addressing::one : Addressing::spread;
    const Addressing addressing = options.pattern == TrafficPattern::all ? Addressing::all : unicast;

    std::vector<MessageFlow> all{workload_flow(deployment, to, addressing)};
    all.front().burst = options.burst;
    if (!options.poisson) return all;

    MessageFlow own_messages{own, to, addressing, options.payload.bytes};
    own_messages.most_within = [own, interval = *options.poisson, each = options.messages](Duration window) {
      const double mean = own.count * seconds(window) / seconds(interval);
      const double planned = own.count * static_cast<double>(each);
      return static_cast<std::uint64_t>(std::min({std::ceil(mean + 3 * std::sqrt(mean)) + 1, planned, 1e18}));
    };
    all.push_back(own_messages);
    return all;
  }

  /// The options of all groups with this protocol, by their names.
  using OptionsByGroup = std::map<std::string, Options>;

  static OptionsByGroup options_by_group(const Deployment& deployment) {
    OptionsByGroup all;
    Diagnostics reported_by_component;
    for (const Group& group : deployment.roster.groups()) {
      if (group.protocol != deployment.group.protocol) continue;
      Options& options = all[group.name];
      if (const Value* resolved = deployment.estimate.options(group.name, group.protocol))
        Options::params().read(*resolved, &options, reported_by_component);
      if (options.to.empty()) options.to = group.name;
    }
    return all;
  }

  /// The mean number of answers that the deployment's group writes because of one first message of `source`.
  static double answers_per_message(const Options& source, const OptionsByGroup& groups, const Deployment& deployment) {
    constexpr std::uint32_t kGenerationsFollowed = 256;
    const Options* writer = &source;
    double written = 1, own = 0;
    for (std::uint32_t generation = 1; generation <= kGenerationsFollowed; generation++) {
      const auto reader = groups.find(writer->to);
      if (reader == groups.end() || generation >= reader->second.generations) return own;

      const std::uint32_t readers = deployment.roster.find(writer->to)->agents.count;
      const double copies = writer->pattern == TrafficPattern::all ? readers : 1;
      writer = &reader->second;
      written = std::min(written * copies * writer->answers.value(), kAnswersMax);
      if (written <= 0) return own;
      if (reader->first == deployment.group.name) own += written;
    }

    // The rest of a longer chain is taken to keep its width.
    return own > 0 ? own + written * (writer->generations - kGenerationsFollowed) : 0;
  }

  /// MessageFlow::most_within for the answers of the deployment's group. Every member may answer the same message.
  static std::function<std::uint64_t(Duration)> answers_within(const Deployment& deployment) {
    const OptionsByGroup groups = options_by_group(deployment);
    std::vector<std::pair<MessageFlow, double>> causes;
    for (const auto& [name, options] : groups) {
      const double each = answers_per_message(options, groups, deployment);
      if (each <= 0) continue;
      const Group& group = *deployment.roster.find(name);
      const Deployment source{
          .roster = deployment.roster, .group = group, .self = group.agents.first, .estimate = deployment.estimate};
      for (const MessageFlow& flow : first_messages(options, source))
        causes.emplace_back(flow, each * static_cast<double>(flow.burst));
    }

    return [causes = std::move(causes), members = deployment.group.agents.count](Duration window) {
      double answers = 0;
      for (const auto& [flow, each] : causes) answers += each * static_cast<double>(flow.most_within(window));
      return std::max<std::uint64_t>(static_cast<std::uint64_t>(std::min(std::ceil(answers), kAnswersMax)), members);
    };
  }

  void wait(const View& view, Outbox& out) {
    if (!options_.poisson || by_itself_ >= options_.messages) return;
    const double mean = static_cast<double>(options_.poisson->count());
    out.set_timer({}, Duration(static_cast<std::int64_t>(mean * draw_exponential(view.random.next()) + 0.5)));
  }

  void write(const View& view, std::uint32_t generation, std::uint32_t payload, Outbox& out) {
    const Recipients to = recipients(view);
    if (to.count(view.self) == 0 || (to.is_one() && to.only() == view.self)) return;
    TrafficItem item;
    item.life = life_;
    item.number = ++number_;
    item.content = content_.child(view.roster.random_key(view.self)).child(life_).at(number_);
    item.conversation = static_cast<std::uint32_t>((number_ - 1) % options_.conversations);
    item.key = static_cast<std::uint32_t>((number_ - 1) % options_.keys);
    item.generation = generation;
    item.payload = {payload};
    if (options_.requires_before != Probability() && !recent_.empty() && view.random.hits(options_.requires_before))
      item.requires_before.push_back(recent_[view.random.below(recent_.size())]);
    remember({view.self, life_, number_});
    MessageSubmitted submitted;
    submitted.life = item.life;
    submitted.number = item.number;
    submitted.to = Addressees::of(to);
    submitted.content = item.content;
    submitted.conversation = item.conversation;
    submitted.key = item.key;
    submitted.requires_before = item.requires_before;
    out.emit(std::move(submitted));
    out.put(Send{to, share(std::move(item))});
    if (!options_.asks) return;
    asked_.push_back({view.now + *options_.asks, number_, to});
    out.send(view.self, share(DeliveryQuery()));  // which token has it?
    if (asked_.size() == 1) ask_later(view, out);
  }

  // Asking. What a message's token is the layer outside says at once, in the order of the questions; so it does when it
  // is asked for a token's state.

  void ask_later(const View& view, Outbox& out) const {
    if (!asked_.empty()) out.set_timer({.name = kAsk}, std::max(asked_.front().at - view.now, Duration::zero()));
  }

  void ask(const View& view, Outbox& out) {
    while (!asked_.empty() && asked_.front().at <= view.now) {
      const Asked asked = std::move(asked_.front());
      asked_.pop_front();
      named_ > 0 ? named_-- : overtaken_++;
      const std::uint32_t copies = asked.to.count(view.self);
      asked.to.each(view.self, [&](AgentId to, std::uint32_t rank) {
        if (asked.token == 0) return;  // it has none for each copy
        DeliveryQuery query;
        query.token = asked.token - (copies - 1 - rank);
        questions_.push_back({asked.number, to});
        out.send(view.self, share(std::move(query)));
      });
    }
    ask_later(view, out);
  }

  void on_state(const DeliveryState& state, Outbox& out) {
    if (questions_.empty()) {
      if (overtaken_ > 0) return void(overtaken_--);
      if (named_ < asked_.size()) asked_[named_++].token = state.state == "unknown" ? 0 : state.token;
      return;
    }
    MessageAsked answer;
    answer.life = life_;
    answer.number = questions_.front().first;
    answer.to = questions_.front().second;
    answer.token = state.token;
    answer.state = state.state;
    questions_.pop_front();
    out.emit(std::move(answer));
  }

  Recipients recipients(const View& view) {
    switch (options_.pattern) {
      case TrafficPattern::all: return Recipients::range(to_);
      case TrafficPattern::pair: return Recipients::one(to_[view.peers.rank(view.self)]);
      case TrafficPattern::random: return Recipients::one(other(view, view.random.below(others(view))));
      case TrafficPattern::turn: return Recipients::one(other(view, turn_++ % others(view)));
    }
    return Recipients::one(view.self);
  }
  /// How many of the group are not this agent; 1 when it is alone, and writes to itself.
  std::uint64_t others(const View& view) const {
    return std::max<std::uint64_t>(1, to_.contains(view.self) ? to_.count - 1 : to_.count);
  }
  AgentId other(const View& view, std::uint64_t rank) const {
    if (!to_.contains(view.self) || to_.count == 1) return to_[rank];
    return to_[(to_.rank(view.self) + 1 + rank) % to_.count];
  }

  void on_item(const View& view, AgentId from, const TrafficItem& item, Outbox& out) {
    MessageReceived received;
    received.message = {from, item.life, item.number};
    received.content = item.content;
    out.emit(std::move(received));
    if (options_.answers == Probability() || item.generation + 1 >= options_.generations) return;
    if (view.random.hits(options_.answers))
      write(view, item.generation + 1, static_cast<std::uint32_t>(options_.payload.bytes), out);
  }

  static void on_notice(const DeliveryNotice& notice, Outbox& out) {
    const auto* item = notice.body->as<TrafficItem>();
    if (!item) return;
    MessageSettled settled;
    settled.life = item->life;
    settled.number = item->number;
    settled.to = notice.to;
    settled.state = notice.state;
    settled.attempts = notice.attempts;
    settled.token = notice.token;
    out.emit(std::move(settled));
  }

  void remember(const MessageName& message) {
    if (options_.requires_before == Probability()) return;
    if (recent_.size() < kRecentMax) return recent_.push_back(message);
    recent_[message.number % kRecentMax] = message;
  }

  const Options options_;
  const AgentRange to_;
  const Stream content_;
  std::uint64_t life_ = 0;
  std::uint64_t number_ = 0;     ///< of the last message
  std::uint64_t by_itself_ = 0;  ///< messages that no request made it write
  std::uint64_t turn_ = 0;
  std::vector<MessageName> recent_;                          ///< of its own
  std::deque<Asked> asked_;                                  ///< to be asked for, in that order
  std::size_t named_ = 0;                                    ///< those at the front of which the token is known
  std::size_t overtaken_ = 0;                                ///< due before a layer had sent them and named the token
  std::deque<std::pair<std::uint64_t, AgentId>> questions_;  ///< that wait for an answer
};

const bool registered =
    ProtocolCatalog::add<Traffic>(
        {.name = "traffic",
         .family = "delivery",
         .summary = "generates and receives test messages for delivery layers",
         .about =
             "A source and sink for delivery layers. It sends messages with conversations, keys and dependencies, at "
             "the times of the workload or of a Poisson process, and can answer those that it receives.",
         .example = "- { group: peer, count: 5, stack: [exactly_once, traffic], traffic: { answers: 50% }, workload: { "
                    "requests: 100 } }",
         .traits = {.reads = "workload, workload.payload",
                    .serves = "messages",
                    .stack = {.receivers = "to", .needs_reliability = "asks"},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .finite_work = true,
                    .delivery = {.retransmissions = Retransmissions::none}}}) &&
    declare_promises("traffic", {.checks = "delivery_integrity", .timers = "poisson, asks"}) &&
    declare_message_flows("traffic", Traffic::flows) && declare_timers("traffic", Traffic::timer_names());

}  // namespace
}  // namespace conclave
