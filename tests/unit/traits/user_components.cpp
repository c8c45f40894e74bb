// Components that a user's project could have: a checker, a protocol and a message with built-in names, a behaviour
// that records no fault, and components that hold shipped ones.

#undef CONCLAVE_OWN_BUILD  // A user's project does not define it.

#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>

#include "core/behaviour.hpp"
#include "core/catalog.hpp"
#include "core/checker.hpp"
#include "core/outcome.hpp"
#include "core/promises.hpp"
#include "words/auction/messages.hpp"
#include "words/consensus/congestion.hpp"
#include "words/consensus/events.hpp"

namespace {

using namespace conclave;

class OwnPrecedence final : public Checker {
 public:
  void observe(const Event&) override {}
  Verdict conclude(const RunEnd&) override { return {true, "the user's checker", 1}; }
};

struct OwnHint : RecordOf<OwnHint> {
  static constexpr std::string_view kName = "congestion_hint";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

static_assert(kRecordTag<CongestionHint> == record_tag("congestion_hint"));
static_assert(kRecordTag<OwnHint> == ~record_tag("congestion_hint"));
static_assert(kRecordTag<const OwnHint> == kRecordTag<OwnHint>);

struct DerivedHint : CongestionHint {};
struct DerivedOwnHint : OwnHint {};
struct RenamedHint : CongestionHint {
  static constexpr std::string_view kName = "award";
};

static_assert(kRecordTag<const volatile CongestionHint> == kRecordTag<CongestionHint>);
static_assert(kRecordTag<const DerivedHint> == kRecordTag<CongestionHint>);
static_assert(kRecordTag<DerivedOwnHint> == kRecordTag<OwnHint>);
static_assert(kRecordTag<RenamedHint> != kRecordTag<Award> && kRecordTag<RenamedHint> != kRecordTag<CongestionHint>);

/// Counts the decisions once for each way in which C++ can name their record. It holds if all counts agree.
class Spellings final : public Checker {
 public:
  void observe(const Event& event) override {
    using Alias = const Decided;
    using Pointee = std::shared_ptr<const Decided>::element_type;
    struct Derived : Decided {};

    const Record& record = *event.record;
    plain_ += record.as<Decided>() != nullptr;
    others_[0] += record.as<const Decided>() != nullptr;
    others_[1] += record.as<Pointee>() != nullptr;
    others_[2] += record.as<std::remove_pointer_t<decltype(record.as<Decided>())>>() != nullptr;
    others_[3] += dispatch<Alias>(record, [](const Decided&) {});
    others_[4] += is_kind_among<Derived>(*record.type);
  }

  Verdict conclude(const RunEnd&) override {
    const bool agree = std::ranges::all_of(others_, [&](std::uint64_t count) { return count == plain_; });
    return {agree, std::to_string(plain_) + " decisions", plain_};
  }

 private:
  std::uint64_t plain_ = 0;
  std::array<std::uint64_t, 5> others_{};
};

const bool registered_spellings =
    CheckerCatalog::add<Spellings>({"spellings", "consensus", "every spelling of a record finds the same events"});

/// Counts the hints that it exchanges with its peers up to 3.
class OwnRaft final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { out.broadcast(view.peers, share(OwnHint{.number = 1})); },
        [&](const Message& message) {
          const RecordPtr decoded = decode_record(message.body->encode().bytes);
          const auto* hint = decoded->as<OwnHint>();
          if (hint && hint->number < 3) out.send(message.from, share(OwnHint{.number = hint->number + 1}));
        });
  }
};

class KeepPayments final : public Behaviour {
 public:
  struct Options : WindowOptions {
    static const ParamTable& params() {
      static const auto table = window_params<Options>();
      return table;
    }
  };
  KeepPayments(const Options& options, const Deployment& deployment)
      : Behaviour("keep_payments", deployment, options.window()) {}

 private:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !message->body->innermost().as<ContractPayment>() || !acts(view)) out.put(wanted);
  }
};

/// Holds the shipped checker of this name at its default options, and passes on what the manual asks for.
template <const std::string_view& Name>
class HeldChecker final : public Checker {
 public:
  HeldChecker(const NoOptions&, const RunFacts& facts) {
    Diagnostics diagnostics;
    inner_ = CheckerCatalog::configure(Name, Value(), diagnostics).make(facts);
  }
  EventKinds interests() const override { return inner_->interests(); }
  void observe(const Event& event) override { inner_->observe(event); }
  Verdict conclude(const RunEnd& end) override { return inner_->conclude(end); }

 private:
  std::unique_ptr<Checker> inner_;
};

template <const std::string_view& Name>
bool add_holder(std::string_view name, std::string_view family) {
  return CheckerCatalog::add<HeldChecker<Name>>({.name = name,
                                                 .family = family,
                                                 .summary = "holds a shipped checker",
                                                 .traits = {.checker = {.property = PropertyKind::liveness},
                                                            .idle_when_silent = true,
                                                            .instance = {.part = JudgedPart::instance}}});
}

constexpr std::string_view kRecovery = "delivery_recovery", kCompletion = "completion", kCatchUp = "catch_up";

class HeldMovement final : public Outcome {
 public:
  HeldMovement(const NoOptions&, const RunFacts& facts) {
    Diagnostics diagnostics;
    inner_ = OutcomeCatalog::configure("movement", Value(), diagnostics).make(facts);
  }
  EventKinds interests() const override { return inner_->interests(); }
  void observe(const Event& event) override { inner_->observe(event); }
  nlohmann::ordered_json value(const RunEnd& end) const override { return inner_->value(end); }
  std::string summary(const RunEnd& end) const override { return inner_->summary(end); }

 private:
  std::unique_ptr<Outcome> inner_;
};

const bool registered_holders = add_holder<kRecovery>("held_recovery", "delivery") &&
                                add_holder<kCompletion>("held_completion", "hierarchy") &&
                                add_holder<kCatchUp>("held_catch_up", "consensus") &&
                                OutcomeCatalog::add<HeldMovement>({.name = "held_movement",
                                                                   .family = "any",
                                                                   .summary = "holds a shipped outcome",
                                                                   .traits = {.idle_when_silent = true}});

const bool registered =
    ProtocolCatalog::add<OwnRaft>({.name = "raft", .family = "any", .summary = "exchanges hints"}) &&
    declare_promises("raft", {.checks = "task_precedence"}) &&
    CheckerCatalog::add<OwnPrecedence>({.name = "task_precedence", .family = "any", .summary = "always holds"}) &&
    BehaviourCatalog::add<KeepPayments>({.name = "keep_payments", .family = "auction", .summary = "sends no payment"});

}  // namespace
