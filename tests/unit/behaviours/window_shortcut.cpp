// The steps that the behaviours of a schedule take, in a stack as the engine builds it.

#include <doctest/doctest.h>

#include <memory>
#include <utility>
#include <vector>

#include "core/faults/window_bound_behaviour.hpp"
#include "core/groups/stack.hpp"

namespace conclave {
namespace {

using Depths = std::vector<std::uint32_t>;

class CountedProtocol final : public Protocol {
 public:
  explicit CountedProtocol(Depths& stepped) : stepped_(stepped) {}
  void step(const View&, const Input&, Outbox&) override { stepped_.push_back(0); }

 private:
  Depths& stepped_;
};

template <class Base>
class CountedBehaviour final : public Base {
 public:
  CountedBehaviour(const Deployment& deployment, TimeWindow period, Depths& stepped)
      : Base("counted", deployment, period), stepped_(stepped) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    stepped_.push_back(this->depth());
    this->forward(view, input, out);
  }
  void on_timer(const View&, TimerKey, Outbox&) override { stepped_.push_back(this->depth()); }

 private:
  Depths& stepped_;
};

class ScheduledAgent {
 public:
  ScheduledAgent() {
    roster_.add("a", 1, "test");
    plan_->protocol = [this](const Deployment&) { return std::make_unique<CountedProtocol>(stepped_); };
  }

  /// Puts a behaviour around the earlier ones. Its window is in nanoseconds.
  template <class Base = WindowBoundBehaviour>
  void add(std::int64_t from, std::int64_t until) {
    const TimeWindow period{Time(Duration(from)), Time(Duration(until))};
    plan_->layers.emplace_back([this, period](const Deployment& deployment) {
      return std::make_unique<CountedBehaviour<Base>>(deployment, period, stepped_);
    });
  }

  /// Returns the depths of the elements that take the step, from the outside in.
  Depths step(std::int64_t now, const Input& input = Request{}) {
    if (!stack_) stack_ = make_stack(plan_, {roster_, roster_.groups()[0], agent(0)});
    Outbox out;
    stack_->step({agent(0), Time(Duration(now)), roster_.groups()[0].agents, roster_, random_, crypto_}, input, out);
    return std::exchange(stepped_, {});
  }

 private:
  Roster roster_;
  KeyRing keys_{SignatureScheme::modelled, 1, 1};
  Random random_{Stream(1, "agent")};
  Crypto crypto_{keys_, agent(0), {}};
  std::shared_ptr<StackPlan> plan_ = std::make_shared<StackPlan>();
  std::unique_ptr<Protocol> stack_;
  Depths stepped_;
};

TEST_CASE("window shortcut: a behaviour takes steps only within its window") {
  ScheduledAgent scheduled;
  scheduled.add(10, 20);
  scheduled.add(30, 40);
  scheduled.add(15, 35);

  const std::vector<std::pair<std::int64_t, Depths>> expected{
      {9, {0}}, {10, {1, 0}}, {15, {3, 1, 0}}, {19, {3, 1, 0}}, {20, {3, 0}}, {30, {3, 2, 0}}, {35, {2, 0}}, {40, {0}}};
  for (const auto& [now, depths] : expected) CHECK(scheduled.step(now) == depths);
}

TEST_CASE("window shortcut: starts, restarts and its own timers reach a behaviour at any time") {
  ScheduledAgent scheduled;
  for (int i = 0; i < 3; i++) scheduled.add(10, 20);

  CHECK(scheduled.step(0, Start{}) == Depths{3, 2, 1, 0});
  CHECK(scheduled.step(25, Restarted{}) == Depths{3, 2, 1, 0});
  for (const std::uint32_t depth : {0U, 1U, 2U, 3U})
    CHECK(scheduled.step(30, TimerFired{{.layer = depth}}) == Depths{depth});
}

TEST_CASE("window shortcut: a behaviour that is not bound to its window takes every step") {
  ScheduledAgent scheduled;
  scheduled.add(10, 20);
  scheduled.add<Behaviour>(10, 20);
  scheduled.add(10, 20);

  CHECK(scheduled.step(5) == Depths{2, 0});
  CHECK(scheduled.step(25, TimerFired{{.layer = 1}}) == Depths{2, 1});
}

}  // namespace
}  // namespace conclave
