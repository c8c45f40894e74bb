// A source of warnings and notes that depends on how the scenario has configured a layer.
#pragma once

#include "core/component.hpp"
#include "core/reporting.hpp"

namespace conclave {

class LayerWarningSource : public WarningSource {
 public:
  /// Called for each layer of each group before interests(), so a source costs nothing in a run that does not concern
  /// it. The arguments outlive the source, and the options are those before derivation.
  virtual void on_layer(const Group& group, const LayerCatalog::Chosen& layer) = 0;
};

}  // namespace conclave
