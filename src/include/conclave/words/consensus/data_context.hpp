// A data context is the external validity predicate of a consensus group: it decides which requests may be ordered.
// Protocols evaluate it before they propose a request and before they vote for a proposal. A scenario selects it by
// name:
//
//   pbft: { context: any }
//   pbft: { context: { payload_max: { bytes: 1KiB } } }
//   pbft: { context: { facts: { missing_share: "<= 0.05", region: [eu, us] } } }
//
// A context is a pure function, and the same at all honest replicas of a group. So if one of them rejects a proposal,
// all do, and the proposer has violated the protocol.
//
// A request carries only the digest of its named proposal. The wrapper that DataContextChoice puts around each context
// finds the content in the options of the client (proposing_clients.hpp), so neither the protocols nor their messages
// know of facts.
//
// A context derives from DataContext and registers in DataContextCatalog. A request's `proposal` has the `name` and the
// `facts`, and `find("region")` returns one fact or null. A fact has its `text`, and a `number` if it is numeric, with
// durations in seconds and sizes in bytes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/component.hpp"
#include "words/consensus/named_proposal.hpp"

namespace conclave {

/// The facts of a request that a context may use. They are equal at all replicas.
struct RequestFacts {
  AgentId client;
  std::uint64_t number;
  std::uint32_t operation_bytes;
  /// The digest of the request's content, or null if it has none. Both pointers are valid only during the call.
  const Digest* subject = nullptr;
  /// The client's proposal with that digest, or null if there is none. A DataContextChoice's context looks it up.
  const NamedProposal* proposal = nullptr;
};

class DataContext {
 public:
  virtual ~DataContext() = default;
  /// Returns a short reason if the request is invalid, and otherwise an empty string.
  virtual std::string refusal(const RequestFacts& request) const = 0;
};

/// True if this client takes a refusal for an answer. It is false unless a DataContextChoice has made the context.
bool client_accepts_refusals(const DataContext& context, AgentId client);

struct DataContextKind {
  static constexpr std::string_view kName = "context";
  using Product = DataContext;
  using Context = Deployment;
};
using DataContextCatalog = Catalog<DataContextKind>;
extern template class Catalog<DataContextKind>;

/// While an instance exists, protocols constructed on this thread get no context. This builds a Byzantine replica that
/// orders invalid requests.
class WithoutContext {
 public:
  WithoutContext() { alive_++; }
  ~WithoutContext() { alive_--; }
  WithoutContext(const WithoutContext&) = delete;
  WithoutContext& operator=(const WithoutContext&) = delete;
  static bool any() { return alive_ > 0; }

 private:
  static thread_local int alive_;
};

/// A protocol's option that selects a context. The default is `any`.
struct DataContextChoice {
  DataContextCatalog::Chosen chosen{.name = "any", .options = {}, .make = nullptr, .check = nullptr};

  /// Returns null if every request is valid.
  std::shared_ptr<const DataContext> make(const Deployment& deployment) const {
    if (!chosen.make || WithoutContext::any()) return nullptr;
    return std::shared_ptr<const DataContext>(chosen.make(deployment));
  }
  /// To be called from the check() of the protocol.
  void check(const Deployment& deployment, Diagnostics& diagnostics) const {
    if (chosen.check) chosen.check(deployment, diagnostics);
  }
};

template <>
struct ParamType<DataContextChoice> {
  static std::string name();
  static std::string schema();
  static std::optional<DataContextChoice> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const DataContextChoice& choice);
};
extern template struct ParamKindOf<DataContextChoice>;

}  // namespace conclave
