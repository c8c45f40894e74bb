// The access logs of web servers, in the Common Log Format and its extensions, which Apache and nginx write by default:
//   10.0.0.1 - ada [04/Mar/2024:10:00:01 +0100] "GET / HTTP/1.1" 200 512 ...
#pragma once

#include <string_view>

#include "simulator/import/tables/sheet.hpp"

namespace conclave {

/// Recognises such a log by its first line that is no comment. Takes decoded text.
bool is_access_log(std::string_view text);

/// A sheet with the titles `time`, `http_code` and `response_bytes`. Throws TableError for a line of another form.
Sheet read_access_log(std::string_view text);

}  // namespace conclave
