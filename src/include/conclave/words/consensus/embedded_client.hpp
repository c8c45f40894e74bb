// The options of a `consensus_client` that another component embeds, as the layer `committed` does.
//
// Such a client has no workload from which it could derive `outstanding`. Its requests arise whenever the component has
// something to submit, and with the client's own default of one session they would wait for each other.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/companion.hpp"

namespace conclave {

inline constexpr std::string_view kEmbeddedClientName = "consensus_client";

struct EmbeddedClientOptions : CompanionOptions<kEmbeddedClientName> {
  /// The default of `outstanding`.
  static constexpr std::uint32_t kUsualSessions = 64;
};

template <>
struct ParamType<EmbeddedClientOptions> : ParamType<CompanionOptions<kEmbeddedClientName>> {
  static std::optional<EmbeddedClientOptions> read(const Value& value, Diagnostics& diagnostics) {
    Value given = value.kind == Value::Kind::null ? Value::map(value.at) : value;
    if (given.is_map() && !given.find("outstanding"))
      given.set("outstanding", ParamType<std::uint32_t>::write(EmbeddedClientOptions::kUsualSessions));

    const auto client = ProtocolCatalog::built_in_name(kEmbeddedClientName);
    return EmbeddedClientOptions{{ProtocolCatalog::configure(client, given, diagnostics)}};
  }
};

}  // namespace conclave
