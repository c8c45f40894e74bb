// One component of each kind, as somebody adds them to a project of their own: tests/installed/installed_test.py does.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "core/behaviour.hpp"
#include "core/catalog.hpp"
#include "words/auction/rules.hpp"

namespace ledger_parts {

using namespace conclave;

/// An event.
struct LetterRead : RecordOf<LetterRead> {
  static constexpr std::string_view kName = "letter_read";
  AgentId from = kNobody;
  static void fields(auto& self, auto& field) { field("from", self.from); }
};

class ReadsAloud final : public Layer {
 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (const auto* message = std::get_if<Message>(&input)) out.emit(LetterRead{.from = message->from});
    forward(view, input, out);
  }
};

class Mumbles final : public Behaviour {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };
  Mumbles(const Options& options, const Deployment& deployment) : Behaviour("mumbles", deployment, options) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !strikes(view, *message->body)) return out.put(wanted);
    inject(out, "mumbled", *message);
  }
};

class Detour final : public EachCopy<Detour> {
 public:
  void befall(const Envelope&, const Stream&, Fate& fate) const { fate.delay += std::chrono::milliseconds(3); }
};

class LettersRead final : public Checker {
 public:
  void observe(const Event& event) override { count_ += event.record->as<LetterRead>() != nullptr; }
  Verdict conclude(const RunEnd&) override { return {count_ > 0, fmt::format("{} letters", count_), count_}; }

 private:
  std::uint64_t count_ = 0;
};

class Letters final : public Outcome {
 public:
  void observe(const Event& event) override { count_ += event.record->as<LetterRead>() != nullptr; }
  nlohmann::ordered_json value(const RunEnd&) const override { return {{"read", count_}}; }
  std::string summary(const RunEnd&) const override { return fmt::format("{} read aloud", count_); }

 private:
  std::uint64_t count_ = 0;
};

class FirstComes final : public Mechanism {
 public:
  std::vector<Settled> settle(const std::vector<AuctionTask>&, const std::vector<ScoredBid>& bids) const override {
    if (bids.empty()) return {};
    return {{.task = 0, .bid = 0, .payment = bids[0].price}};
  }
};

const bool registered =
    LayerCatalog::add<ReadsAloud>({.name = "reads_aloud", .family = "delivery", .summary = "says what comes"}) &&
    BehaviourCatalog::add<Mumbles>({.name = "mumbles", .family = "any", .summary = "nobody understands it"}) &&
    LinkCatalog::add<Detour>({.name = "detour", .family = "any", .summary = "messages go a longer way"}) &&
    CheckerCatalog::add<LettersRead>({.name = "letters_read", .family = "any", .summary = "something is read"}) &&
    OutcomeCatalog::add<Letters>({.name = "letters", .family = "any", .summary = "how many letters were read"}) &&
    MechanismCatalog::add<FirstComes>({.name = "first_comes", .family = "auction", .summary = "who is first, wins"});

}  // namespace ledger_parts
