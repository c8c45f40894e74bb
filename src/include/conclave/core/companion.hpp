// A layer that has a second protocol at the side of what is inside it. Something that the inside wants done becomes a
// request to this companion, and what comes of that goes back to the inside as if the world had given it. So one family
// does the work of another: a computation is auctioned, a message waits for a vote.
//
// Both are one agent, with one name, one key and the same layers around them. Each hears every message, for protocols
// ignore what is not theirs; timers and work of the companion bear the depth of this layer, which tells them from those
// of the inside.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/catalog.hpp"
#include "core/derivation.hpp"

namespace conclave {

class Companion : public Layer {
 protected:
  explicit Companion(std::unique_ptr<Protocol> companion) : companion_(std::move(companion)) {}

  /// Has the companion handle an input.
  void ask(const View& view, const Input& input, Outbox& out);
  /// The companion has emitted an event. It is in the trace already.
  virtual void on_said(const View& view, const Record& event, Outbox& out) = 0;

  /// Both start and hear messages. The workload, and timers and work of the inside, are for the inside alone.
  void on_input(const View& view, const Input& input, Outbox& out) override;
  void on_timer(const View& view, TimerKey key, Outbox& out) override;
  void on_work(const View& view, const WorkFinished& work, Outbox& out) override;

 private:
  std::unique_ptr<Protocol> companion_;
};

/// The companion as an option of its layer: the key is the protocol's name, the value its options.
template <const std::string_view& kProtocol>
struct CompanionOptions {
  ProtocolCatalog::Chosen chosen;
};
template <const std::string_view& kProtocol>
struct ParamType<CompanionOptions<kProtocol>> {
  using Options = CompanionOptions<kProtocol>;
  static std::string name() { return "options of `" + std::string(kProtocol) + "`"; }
  static std::string schema() { return R"({"type":"object"})"; }
  static std::optional<Options> read(const Value& value, Diagnostics& diagnostics) {
    return Options{ProtocolCatalog::configure(ProtocolCatalog::built_in_name(kProtocol), value, diagnostics)};
  }
  static Value write(const Options& options) { return options.chosen.options; }
  static void derive(Options& options, std::string_view name, Derivation& derivation) {
    derivation.apply(name, options.chosen);
  }
};

}  // namespace conclave
