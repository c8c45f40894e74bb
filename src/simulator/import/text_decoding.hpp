// Turns the bytes of a user's file into text.
#pragma once

#include <string>
#include <string_view>

#include "core/text/text_forms.hpp"

namespace conclave {

/// The text of a file, without a byte-order mark. Throws TableError if it is not UTF-8 or has a control character. The
/// `advice` is added to that message.
std::string decode_text(std::string_view bytes, TextForm form = TextForm::composed, std::string_view advice = {});

}  // namespace conclave
