// The options of a component that is declared in Python, as a table that `validate` and `explain` understand.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "core/behaviour.hpp"
#include "python/cpython/object.hpp"
#include "python/families/model_agent_options.hpp"

namespace conclave::python {

/// The most options that one component may declare.
inline constexpr std::size_t kOptionsMax = 64;

/// One option, as `conclave._declarations._options.Option` describes it.
struct PythonOption {
  enum class Form : std::uint8_t { flag, integer, real, text, duration };
  std::string name;
  Form form{};
  bool list = false;
  std::vector<std::string> choices;  ///< the values that a text may have; any if empty
  std::optional<double> least, most;
};

struct OptionValues {
  MessageOptions selection;  ///< for a behaviour: when it acts, and on which messages
  Object declared;           ///< a dict of immutable values
  Value resolved;            ///< all options, defaults included
  std::optional<ModelAgentOptions> models{};
  std::optional<Value> client{};  ///< for a protocol that submits requests: its option `consensus_client`, as written
};

class OptionTable : public ParamTable {
 public:
  /// A behaviour also has the options of MessageOptions, and an agent that calls models those of ModelAgentOptions.
  /// One that `relays_calls` leaves retries to its clients by default. One that `submits` has the option
  /// `consensus_client`. Throws UserError.
  OptionTable(const std::vector<Object>& declarations, bool behaviour, bool calls_models, bool relays_calls,
              bool submits);

  OptionValues values(const Value& written, Diagnostics& diagnostics) const;

 private:
  /// The object into which ParamTable reads. Declared options stay as they are written until values() converts them.
  struct Storage {
    MessageOptions selection;  ///< first, so that the offsets of message_params() apply
    std::array<Value, kOptionsMax> declared;
    ModelAgentOptions models;
    Value client;
  };

  void add(const Object& declaration);

  std::vector<PythonOption> options_;
  Storage defaults_;
  bool calls_models_;
  bool submits_;
};

}  // namespace conclave::python
