// Checkers and outcomes in Python. They are called only for the kinds of events that they have handlers for.

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/catalog.hpp"
#include "core/reporting.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "python/guards/call_counts.hpp"
#include "python/hosting/instance.hpp"
#include "simulator/scenario/python/shell_variables.hpp"

namespace conclave::python {

namespace {

template <class Base>
class HostedObserver : public Base {
 public:
  HostedObserver(const ConfigurationPtr& configuration, const RunFacts& facts)
      : instance_(configuration),
        roster_(facts.roster),
        faults_(facts),
        random_(Stream(facts.seed, configuration->component.name)),
        sees_byzantine_(configuration->component.has_flag("byzantine")) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }

  void observe(const Event& event) override {
    if (FaultTimeline::kInterests.contains(event.kind)) faults_.observe(event);
    if (event.kind != EventKind::emitted || !sees(event.agent, event.time)) return;

    const Object& handler = instance_.entry().handler(*event.type);
    if (!handler) return;
    handled_++;
    count_input(instance_.configuration().component, event.type->name);
    call(event.time, &event, [&](const Object& self) { handler(self, event.agent, event.record); });
  }

 protected:
  bool sees(AgentId id, Time at) const { return sees_byzantine_ || roster_.truthful_at(id, at); }

  template <class Work>
  bool call(Time now, const Event* event, const Work& work) const {
    Context context{.random = &random_, .roster = &roster_, .now = now, .event = event, .faults = &faults_};
    return instance_.run(context, work);
  }

  mutable Instance instance_;
  std::uint64_t handled_ = 0;
  const Roster& roster_;

 private:
  FaultTimeline faults_;
  mutable Random random_;
  const bool sees_byzantine_;
};

class HostedChecker final : public HostedObserver<Checker>, private StateWatcher {
 public:
  HostedChecker(const ConfigurationPtr& configuration, const RunFacts& facts)
      : HostedObserver(configuration, facts),
        StateWatcher(configuration->component.has_flag("invariants")),
        has_invariants_(configuration->component.has_flag("invariants")) {
    for (const AgentId id : AgentRange{agent(0), has_invariants_ ? roster_.size() : 0})
      if (!sees(id, kNever)) attacks_.emplace(roster_.byzantine_since(id), id);

    if (!configuration->component.has_flag("successors")) return;
    for (const auto& attack : attacks_)
      if (attack.first > kStartOfRun) later_attacks_.push_back(attack);
  }

  EventKinds interests() const override { return has_invariants_ ? EventKinds::all() : HostedObserver::interests(); }

  /// An executor may run one agent ahead of another. So the copy of a state waits for its step's turn in the stream.
  void observe(const Event& event) override {
    HostedObserver::observe(event);
    if (changes_.empty()) return;

    for (; !attacks_.empty() && attacks_.begin()->first <= event.time; attacks_.erase(attacks_.begin()))
      call(event.time, &event, [&](const Object&) { states_.call<"forget">(attacks_.begin()->second); });

    const auto due = [&](auto change) {
      return change != changes_.end() && change->first == event.agent && change->second <= event.time;
    };
    for (auto change = changes_.lower_bound({event.agent, kStartOfRun}); due(change); change = changes_.erase(change)) {
      handled_++;
      bool needs_instances = false;
      call(event.time, &event, [&](const Object&) {
        needs_instances = states_.call<"apply_change">(event.agent, sees(event.agent, event.time)).as<bool>();
      });
      if (needs_instances) add_further_instances();
    }
  }

  Verdict conclude(const RunEnd& end) override {
    count_input(instance_.configuration().component, kConcludeHook);
    Verdict verdict;
    const bool concluded = call(end.at, nullptr, [&](const Object& self) {
      const Object result = instance_.entry().described["conclude"](self, handled_, end.interrupted);
      verdict = {result["holds"].as<bool>(), result["detail"].as<std::string>(), result["judged"].as<std::uint64_t>()};
      verdict.detail = concealed_values().replaced_in(verdict.detail);
      verdict.kind = result["kind"].as<std::string>();
      verdict.holds_without_cases = result["holds_without_cases"].as<bool>();
      verdict.values = values_in(result["values"].as<std::string>());
      for (const Object& place : elements_of(result["events"].get())) add_event(place, verdict.subject);
    });

    has_failed_ = !concluded || !verdict.holds;
    return concluded ? verdict
                     : Verdict{.holds = false,
                               .detail = instance_.failure()->detail,
                               .judged = std::max<std::uint64_t>(handled_, 1),
                               .kind = "exception",
                               .values = {{"exception", instance_.failure()->type}}};
  }

  /// The instance may have been stopped by an assertion, so the states are asked directly.
  Advisories advisories() const override {
    if (!has_failed_ || !states_) return {};

    Random random(Stream(0, "python close"));
    Context context{.random = &random, .roster = &roster_};
    const ContextScope scope(context);
    Advisories found;
    try {
      const auto changes = states_.call<"last_changes">().as<std::vector<std::string>>();
      if (!changes.empty())
        found.note(kStateChanges, "the last changes of its attributes: " + join_text(changes, " "),
                   {{"changes", changes}});
    } catch (const Raised&) {  // a user's class can fail to compare
      api.PyErr_Clear();
    }
    return found;
  }

 private:
  void after_step(const Object& object, const View& view) override {
    const Time now = true_time(view);
    call(now, nullptr, [&](const Object& self) {
      if (!states_) {
        states_ = self["_conclave_states"];
        if (!later_attacks_.empty()) keep_history();
      }
      if (states_.call<"copy_change">(object).as<bool>()) changes_.emplace(view.self, now);
    });
  }

  void keep_history() {
    std::vector<Object> attackers;
    for (const auto& [since, id] : later_attacks_) attackers.push_back(to_python(id));
    states_["succession"].call<"keep_history">(attackers);
  }

  /// Makes the further instances of the checker, and shows them each past change with its event. See `Succession` in
  /// the package.
  void add_further_instances() {
    std::vector<std::int64_t> next;
    call(kStartOfRun, nullptr, [&](const Object&) {
      add_successors();
      next = states_["succession"].call<"next_event">().as<std::vector<std::int64_t>>();
    });

    while (!next.empty()) {
      const EventPlace place = place_from(std::exchange(next, {}));
      const Event event{.time = place.time, .agent = place.agent, .number = place.number};
      call(event.time, &event, [&](const Object&) {
        states_["succession"].call<"replay_step">();
        next = states_["succession"].call<"next_event">().as<std::vector<std::int64_t>>();
      });
    }
  }

  void add_successors() {
    const auto new_checker = [&] {
      return instance_.entry().create(instance_.configuration().options.declared, kNobody, AgentRange());
    };

    std::vector<Object> hidden;
    for (auto attack = later_attacks_.begin(); attack != later_attacks_.end(); ++attack) {
      hidden.push_back(to_python(attack->second));

      const auto next = std::next(attack);
      if (next != later_attacks_.end() && next->first == attack->first) continue;
      states_["succession"].call<"add">(new_checker(), hidden);
    }

    const Object control = new_checker();
    states_["succession"].call<"add_controls">(control, new_checker());
  }

  /// Reads a JSON object of numbers and texts.
  static NamedValues values_in(const std::string& text) {
    NamedValues values;
    const auto object = parse_json<nlohmann::ordered_json>(text);
    for (const auto& [name, value] : object.items()) {
      if (value.is_string())
        values.emplace_back(name, value.get<std::string>());
      else if (value.is_number_unsigned())
        values.emplace_back(name, value.get<std::uint64_t>());
      else if (value.is_number_integer())
        values.emplace_back(name, value.get<std::int64_t>());
      else
        values.emplace_back(name, value.get<double>());
    }
    return values;
  }

  /// Requires the three numbers of a value of `self.event`.
  static EventPlace place_from(const std::vector<std::int64_t>& numbers) {
    EventPlace event;
    event.time = Time(Duration(numbers.at(0)));
    event.agent = agent(static_cast<std::size_t>(numbers.at(1)));
    event.number = static_cast<std::uint64_t>(numbers.at(2));
    return event;
  }

  static void add_event(const Object& place, Subject& subject) {
    const auto numbers = place.as<std::vector<std::int64_t>>();
    if (numbers.size() != 3) wrong_type(place.get(), "a value of `self.event`");

    const EventPlace& event = subject.events.emplace_back(place_from(numbers));
    if (std::count(subject.agents.begin(), subject.agents.end(), event.agent) == 0)
      subject.agents.push_back(event.agent);
  }

  const bool has_invariants_;
  bool has_failed_ = false;
  Object states_;                                    ///< a `WatchedStates`, from the first step of an agent on
  std::multiset<std::pair<AgentId, Time>> changes_;  ///< the changes of states that the invariants have not seen yet
  std::vector<std::pair<Time, AgentId>> later_attacks_;  ///< The attacks that can overrule a failure, in order.
  std::set<std::pair<Time, AgentId>> attacks_;           ///< The invariants lose these agents at these times.
};

class HostedOutcome final : public HostedObserver<Outcome>, private FinalCall {
 public:
  using HostedObserver::HostedObserver;

  nlohmann::ordered_json value(const RunEnd& end) const override {
    return parse_json<nlohmann::ordered_json>(results(end).first);
  }
  std::string summary(const RunEnd& end) const override { return results(end).second; }

 private:
  void finish(const RunEnd& end) const override { results(end); }

  /// Returns the JSON and the summary. After an exception, which fails `no_exceptions`, the value is null.
  const std::pair<std::string, std::string>& results(const RunEnd& end) const {
    if (results_) return *results_;
    auto& results = results_.emplace("null", "");
    call(end.at, nullptr, [&](const Object& self) {
      const auto texts = instance_.entry().described["conclude"](self).as<std::vector<std::string>>();
      results = {texts.at(0), texts.at(1)};
    });
    return results;
  }

  mutable std::optional<std::pair<std::string, std::string>> results_;
};

const bool registered = add_binding<CheckerKind, HostedChecker>() && add_binding<OutcomeKind, HostedOutcome>();

}  // namespace

}  // namespace conclave::python
